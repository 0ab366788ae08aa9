"""Describe a new JSON patch by what it sets, since its file name hides flags, ports and volumes.

operation                                          the summary
add      /spec/…/containers/0/args/-   --tls       + --tls
replace  /spec/replicas                3           + replicas 3
"""

from collections import defaultdict
from collections.abc import Iterator

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.values import MISSING, Value
from pkgupdate.field_paths import Foreign, Path, Segment, pointer_path
from pkgupdate.merge.decisions import Decision, Subject
from pkgupdate.package.model.kustomization import patch_files
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.report.report import Report
from pkgupdate.secrets.documents import hide_secrets


def fields_set_by_new_patches(decisions: list[Decision], report: Report) -> Iterator[Decision]:
    """Yield an addition for each field that a new JSON patch sets, if a kustomization lists it.

    decisions: those that add a file, or replace all of its content.
    """
    after = {change.path: change.after for change in report.changes if change.after}

    def read(path: str) -> str:
        return decode_lenient(after[path].content)

    # A kustomization that gains a patch changes too.
    listed = patch_files(after, read)
    for decision in decisions:
        if decision.file not in listed or decision.file not in after:
            continue
        fields = [*_set_fields(decision.file, read(decision.file))]
        if decision.is_secret or not _may_show(decision.file, fields, report):
            continue
        addition = decision._replace(subject=Subject.VALUE, resource="", note="")
        for path, value in fields:
            yield addition._replace(
                path=path, original=MISSING, local=MISSING, upstream=value, result=value
            )


def _set_fields(file: str, text: str) -> Iterator[tuple[Path, Value]]:
    """Only `/spec` is read: the patch does not show whether its `/data` is a Secret's."""
    for document in split_manifests(file, text):
        if document.data is None or not isinstance(document.value, list):
            continue
        for operation in document.value:
            if not isinstance(operation, dict) or operation.get("op") not in ("add", "replace"):
                continue
            pointer, value = operation.get("path"), operation.get("value")
            if not isinstance(pointer, str) or not pointer.startswith("/spec/"):
                continue
            # Only the resource has the name that would show `env/0/value` to be a password.
            if value not in (None, [], {}) and not pointer.endswith("/value"):
                yield tuple(map(_segment, pointer_path(pointer))), value


def _segment(token: str) -> Segment:
    is_list_index = token == "-" or token.isdecimal()
    return Foreign("+", 0) if is_list_index else token


def _may_show(file: str, fields: list[tuple[Path, Value]], report: Report) -> bool:
    """The items of a list are judged together, as `--password` and the one after it must be."""
    lists: dict[Path, list[Value]] = defaultdict(list)
    values: list[tuple[Path, Value]] = []
    for path, value in fields:
        if isinstance(path[-1], Foreign):
            lists[path[:-1]].append(value)
        else:
            values.append((path, value))
    values += lists.items()
    if file in report.masks.files:
        return False
    if report.masks.texts and report.masks.matcher.are_in([value for _, value in values]):
        return False
    return all(hide_secrets(value, path) is value for path, value in values)
