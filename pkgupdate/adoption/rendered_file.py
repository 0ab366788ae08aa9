"""Read the comments that Helm writes above resources, and decide what a rendered file holds."""

from collections import Counter
from collections.abc import Iterable
from contextlib import suppress
from typing import Final, NamedTuple

from pkgupdate.adoption.features import resource_keys_in_text
from pkgupdate.document.stream import Stream
from pkgupdate.errors import DocumentError
from pkgupdate.references.fields import value_at_path
from pkgupdate.util.regex import regex

_CRD: Final = "CustomResourceDefinition"
_SOURCE_COMMENT: Final = regex(
    r"(?m)^# Source: (?:(?P<chart>[\w.-]+)/(?:charts/[^/\s]+/)*)?(?P<folder>templates|crds)/"
)


class SourceComment(NamedTuple):
    """A `# Source:` line. chart: the outermost one; older Helms omit it above a CRD."""

    chart: str
    is_template: bool


def source_comments(text: str) -> list[SourceComment]:
    """Return Helm's comments in their order."""
    return [
        SourceComment(comment["chart"] or "", comment["folder"] == "templates")
        for comment in _SOURCE_COMMENT.finditer(text)
    ]


def release_namespace(texts: Iterable[str]) -> str:
    """Return the namespace of most rendered resources; empty if none has a majority.

    A chart may put a few of them elsewhere, such as a RoleBinding into `kube-system`.
    """
    namespaces: Counter[str] = Counter()
    for text in texts:
        with suppress(DocumentError):
            for part in Stream(text).parts:
                data = None if part.is_empty else part.document.data
                if isinstance(namespace := value_at_path(data, "metadata.namespace"), str):
                    namespaces[namespace] += 1
    return next((name for name, n in namespaces.items() if 2 * n > namespaces.total()), "")


def output_of_file(text: str) -> str:
    """Return the render option `output`. Updates then add only what the same command would."""
    kinds = {kind for kind, _ in resource_keys_in_text(text)}
    comments = source_comments(text)
    if any(comment.is_template for comment in comments):
        return "templates" if all(comment.is_template for comment in comments) else "all"
    if kinds == {_CRD}:
        return "crds"
    # Without Helm's comments, any CRD may have come from `--include-crds`.
    return "all" if _CRD in kinds or comments else "templates"
