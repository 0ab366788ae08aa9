"""The `postBuild` of a Flux Kustomization: the names that it defines, and none of their values."""

from collections.abc import Callable, Iterator, Sequence, Set
from dataclasses import dataclass, field
from typing import Any, Final, NamedTuple

from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest

SECRET: Final = "Secret"


class InvalidKey(NamedTuple):
    """A key that is not a variable's name, and where it is. A generator has no resource or path."""

    name: str
    file: str
    resource: str = ""
    path: tuple[str, ...] = ()


class Keys(NamedTuple):
    """The keys of a `substituteFrom` object, and those of them that Flux fails on."""

    names: frozenset[str]
    invalid: frozenset[InvalidKey]


class Variables(NamedTuple):
    """The defined names, and those of them whose value comes from a Secret.

    elsewhere: the kinds of the `substituteFrom` objects that are not in this repository.
    """

    names: frozenset[str] = frozenset()
    secret_names: frozenset[str] = frozenset()
    elsewhere: frozenset[str] = frozenset()
    invalid_keys: frozenset[InvalidKey] = frozenset()

    def assuming(self, used: Set[str]) -> Variables:
        """Let the objects that are elsewhere define the names that a build already uses."""
        if not self.elsewhere:
            return self
        assumed = used - self.names
        secret = assumed if SECRET in self.elsewhere else frozenset()
        return self._replace(
            names=self.names.union(assumed), secret_names=self.secret_names.union(secret)
        )


class Reference(NamedTuple):
    """An entry of `substituteFrom`."""

    kind: str
    name: str
    namespace: str


@dataclass(frozen=True)
class PostBuild:
    """A `postBuild` that substitutes. clusters: those of its Kustomization; see `Route`.

    is_always: it substitutes even if no variable is defined.
    """

    own_names: frozenset[str]
    references: tuple[Reference, ...]
    clusters: tuple[str, ...] = field(compare=False)
    find_keys: Callable[[Reference, str], Keys | None] = field(compare=False, repr=False)
    is_always: bool = False

    def may_read_from(self, contents: Sequence[bytes]) -> bool:
        """Return whether one of these files has the name of a `substituteFrom` object."""
        names = (reference.name.encode(errors="replace") for reference in self.references)
        return any(name in content for name in names for content in contents)

    def variables(self, cluster: str) -> Variables:
        """Return the names that one cluster defines. A later definition replaces an earlier one."""
        kinds: dict[str, str] = {}
        elsewhere = set()
        invalid: frozenset[InvalidKey] = frozenset()
        for reference in self.references:
            keys = self.find_keys(reference, cluster)
            if keys is None:
                elsewhere.add(reference.kind)
            else:
                kinds |= dict.fromkeys(keys.names, reference.kind)
                invalid |= keys.invalid
        secret = {name for name, kind in kinds.items() if kind == SECRET} - self.own_names
        return Variables(
            self.own_names.union(kinds), frozenset(secret), frozenset(elsewhere), invalid
        )


class PostBuildVersions(NamedTuple):
    """The `postBuild` of a build, before and after an update."""

    build: str
    before: PostBuild | None
    after: PostBuild


FindPostBuilds = Callable[[Callable[[PostBuild], bool]], Sequence[PostBuildVersions]]
"""Returns those of a whole repository for which a condition holds."""


def read_post_build(
    kustomization: Manifest, cluster: str, find_keys: Callable[[Reference, str], Keys | None]
) -> PostBuild | None:
    """Return None if Flux substitutes nothing, as in `SubstituteVariables` of fluxcd/pkg."""
    post_build = value_at_path(kustomization.data, "spec.postBuild")
    names = frozenset(keys_at(post_build, ["substitute"]))
    references = []
    for entry in field_values(post_build, "substituteFrom.*"):
        kind, name = (str(value_at_path(entry, key)) for key in ("kind", "name"))
        references.append(Reference(kind, name, kustomization.namespace))
    is_always = value_at_path(post_build, "substituteStrategy") == "Always"
    if names or references or is_always:
        return PostBuild(names, tuple(references), (cluster,), find_keys, is_always)
    return None


def keys_at(data: Any, fields: Sequence[str]) -> Iterator[str]:
    """Yield the keys of the maps at some paths."""
    for mapping in field_values(data, *fields):
        if isinstance(mapping, dict):
            yield from map(str, mapping)
