"""Notice changes that come from a different Helm, and not from the chart.

A parent chart sets a subchart's default to `null`. Helm 3.19 then removes the value, and 4.2 keeps
it. If the base is from 3.19, an update with 4.2 would report that as upstream's change.

    Helm        the locked version, rendered again    result
    the same    not rendered                          nothing
    another     has the same data                     nothing
    another     has other data                        a review, which names the resources
    another     cannot be had                         a review
"""

import json
from collections.abc import Callable, Iterator

from pkgupdate.document.stream import Part
from pkgupdate.errors import DocumentError, UpstreamError
from pkgupdate.kptfile.kptfile import Kptfile
from pkgupdate.references.importance import important_first
from pkgupdate.secrets.printable import printable
from pkgupdate.sources.base_file import Base, has_recorded_inputs
from pkgupdate.sources.helm import HELM_VERSION, options_without_version, parse_options
from pkgupdate.sources.previous_values import list_resources
from pkgupdate.sources.source import Download, Files
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note


def recorded_options(kptfile: Kptfile, used: str) -> str:
    """Return the options to record if the base stays. A different Helm alone is no update."""
    recorded = kptfile.tracking.get("helm", "")
    return recorded if options_without_version(recorded) == options_without_version(used) else used


def other_helm_notes(
    kptfile: Kptfile, base: Base, download: Download, renders: Callable[[], tuple[Files, Files]]
) -> Iterator[NamedNote]:
    """Ask for a review if this Helm renders the locked version differently.

    renders: returns the base, and the locked version as it is rendered now.
    """
    earlier = parse_options(kptfile.tracking.get("helm", "")).get(HELM_VERSION)
    current = json.loads(download.helm)[HELM_VERSION]
    if not base.files or earlier in (None, current):
        return
    has_same_inputs = _has_same_inputs(kptfile, base, download)
    # A base from before 0.10.0 has only the major version, so its Helm may well be this one.
    may_be_same_helm = current.startswith(f"{earlier}.")
    if may_be_same_helm and not has_same_inputs:
        return
    try:
        differing = _differing_resources(*renders())
    except UpstreamError as error:
        problem = f"could not render {base.version} to compare the values: {error.what}"
    else:
        if not differing:
            return
        names = abbreviate_names(important_first(differing))
        problem = f"renders {base.version} with values that differ, in {names}"
        if not has_same_inputs:
            problem += "; if you changed the values or options, that may be the cause"
    text = (
        f"Helm {earlier} rendered the base, and Helm {current} {problem}. "
        "Review these changes, or update with the earlier Helm"
    )
    yield NamedNote(Note.OTHER_HELM_VERSION, printable(text))


def _has_same_inputs(kptfile: Kptfile, base: Base, download: Download) -> bool:
    tracking = kptfile.tracking
    values = (content for _, content in download.values)
    has_same_values = has_recorded_inputs(base, tracking, values)
    has_same_options = options_without_version(tracking["helm"]) == options_without_version(
        download.helm
    )
    return has_same_values and has_same_options


def _differing_resources(old: Files, new: Files) -> list[str]:
    """Compare data, because releases of Helm also differ in the blank lines that they keep."""
    before = {str(identity): part for _, identity, part in list_resources(old)}
    after = {str(identity): part for _, identity, part in list_resources(new)}
    in_both = before.keys() & after.keys()
    same = {name for name in in_both if _has_same_data(before[name], after[name])}
    return sorted((before.keys() | after.keys()) - same)


def _has_same_data(one: Part, other: Part) -> bool:
    try:
        return one.text == other.text or one.document.data == other.document.data
    except DocumentError:
        return False
