"""Read the identifier of a resource, `group/Kind/namespace/name`, which omits empty parts."""

from functools import lru_cache
from typing import Final, NamedTuple

CRD_KIND: Final = "CustomResourceDefinition"


class ResourceId(NamedTuple):
    """The parts of an identifier. All are empty for content that is not a resource."""

    group: str
    kind: str
    namespace: str
    name: str

    @property
    def is_crd(self) -> bool:
        """Whether the resource is a CustomResourceDefinition."""
        return self.kind == CRD_KIND and bool(self.group)


@lru_cache(maxsize=1024)  # a report asks several times for each changed field
def parse_resource_id(identifier: str) -> ResourceId:
    """Split an identifier. Unlike a group, a kind starts with a capital."""
    parts = identifier.split("/")
    has_group = len(parts) > 1 and not parts[0][:1].isupper()
    group = parts.pop(0) if has_group else ""
    kind, *rest = parts
    return ResourceId(group, kind, "/".join(rest[:-1]), rest[-1] if rest else "")
