"""Find protections that cannot be enforced because a file cannot be merged field by field."""

from collections.abc import Iterator
from fnmatch import fnmatchcase

from pkgupdate.document.encoding import decode_lenient, decoding_problem
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Then
from pkgupdate.merge.kind_spellings import is_spelling_of_kind
from pkgupdate.merge.policy import Policy, Target
from pkgupdate.merge.policy_rules import KEEP_LOCAL
from pkgupdate.package.load.resource_index import file_documents
from pkgupdate.package.model.file_types import Reason, duplicates_are_unchanged
from pkgupdate.package.model.sources import PackageVersions
from pkgupdate.util.regex import regex

_FIELD = regex(r"""(?m)^[\s\ufeff-]*?["']?(kind|name)["']?:[^\S\n]*["']?([^\s"',]+)""")


def applicable_protections(path: str, content: bytes, policy: Policy) -> Iterator[str]:
    """Yield the protections and policy rules that may apply to a part of a file.

    The file may not parse, so kinds and names are read from its lines. In doubt, a protection
    applies: groups and namespaces are ignored, and a templated name matches every pattern.
    """
    fields = _FIELD.findall("\n".join(filter(str.strip, decode_lenient(content).split("\n"))))
    kinds, names = ({value for key, value in fields if key == of} for of in ("kind", "name"))
    for target in policy.protected:
        if (target.path and target.names("", path)) or _target_may_select_file(
            target, path, kinds, names
        ):
            yield str(target)
    if not kinds:
        return
    for rule in policy.rules:
        if rule.then not in (Then.UPSTREAM, Then.SKIP) and rule.name != KEEP_LOCAL.name:
            yield rule.name


def why_fields_unreadable(path: str, sources: PackageVersions) -> str:
    """Return why some version of a file cannot be read field by field; empty if all can."""
    versions = []
    for source in (source for source in sources if path in source.paths):
        if source.text(path) is None:
            return decoding_problem(source.read(path))[1]
        try:
            versions.append([resource.part.document for resource in file_documents(source, path)])
        except DocumentError as error:
            return Reason.from_error(error).note
    if duplicates_are_unchanged(versions):
        return ""
    key, line = next(key for side in versions for each in side for key in each.duplicate_keys)
    return f"the key {key!r} appears twice (line {line})"


def _target_may_select_file(target: Target, path: str, kinds: set[str], names: set[str]) -> bool:
    if target.directory and not path.startswith(f"{target.directory}/"):
        return False
    *before, name = target.resource.split("/")
    is_kubectl_name = len(before) == 1 and any(is_spelling_of_kind(before[0], k) for k in kinds)
    if is_kubectl_name and any("{" in value or value == name for value in names):
        return True
    kind = next((part for part in before if part[:1].isupper()), "*")
    if kind == "*" and "*" not in target.resource:  # the name of a file
        return False
    name = "*" if name.lstrip("*")[:1].isupper() else name
    return all(
        any("{" in value or fnmatchcase(value, pattern) for value in values)
        for pattern, values in ((kind, kinds), (name, names))
    )
