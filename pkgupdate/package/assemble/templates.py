"""Turn the merged YAML of local templates back into templates."""

from collections.abc import Hashable, Iterator

from pkgupdate.document.alignment import align
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.stream import Part, Stream, split_header
from pkgupdate.document.template import UnsafeTemplate
from pkgupdate.document.template_tags import count_tags
from pkgupdate.document.write.template import Restored, rebuild_template
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Decision, Place, Rule, Subject
from pkgupdate.merge.judge import Case, note_decision
from pkgupdate.merge.match.two_way import match_template_positions
from pkgupdate.merge.policy import OnConflict
from pkgupdate.package.combine.stage import Draft
from pkgupdate.package.load.resource_index import file_documents
from pkgupdate.package.load.stage import Loaded
from pkgupdate.package.model.file_types import NotMergeable, Reason
from pkgupdate.package.model.identity import document_identity
from pkgupdate.package.tree import FileState
from pkgupdate.package.write_check import check_write

_UNSAFE = Reason("it is a template, and a merge by field could displace its statements")


def restore_templates(loaded: Loaded, draft: Draft) -> Draft:
    """Return the draft with the files to write. Raises NotMergeable."""
    files, decisions = dict(draft.files), list(draft.decisions)
    for path, template in [*loaded.local.templates.items()]:
        if path not in files:
            continue
        target = _template_destination(path, loaded, draft)
        state = files[target]
        if state == loaded.local.file_state(path):
            continue
        check_write(target, state)
        try:
            result = _restore_template(path, target, loaded, draft) if state else Restored("")
        except (UnsafeTemplate, DocumentError) as error:
            raise _line_merge_fallback(path, draft) from error
        before, after, policy = count_tags(template.source), count_tags(result.text), loaded.policy
        may_overwrite = policy.choices or policy.rules or policy.on_conflict is OnConflict.UPSTREAM
        if before - after and not (may_overwrite and (state or not template.hidden)):
            raise _line_merge_fallback(path, draft)
        files[target] = state and FileState.whole(state.kind, result.text.encode())
        decisions += _template_warnings(target, result, [*(after - before)])
    return draft._replace(files=files, decisions=decisions)


def _line_merge_fallback(path: str, draft: Draft) -> NotMergeable:
    """Request a line merge of a template and of the upstream files that its resources are in."""
    units = (m.unit for m in draft.resources if m.unit.local and m.unit.local.path == path)
    return NotMergeable(dict.fromkeys([path, *(r.path for u in units for r in u if r)], _UNSAFE))


def _template_destination(path: str, loaded: Loaded, draft: Draft) -> str:
    """Return the template's path after a rename. Its resources must all stay in one file."""
    own = (m for m in draft.resources if m.unit.local and m.unit.local.path == path)
    if not (targets := {m.path for m in own if m.text is not None} - {path}):
        return path
    target = min(targets)
    sources = {m.unit.local.path for m in draft.resources if m.unit.local and m.path == target}
    if len(targets | sources) > 2 or draft.files[path] or target in loaded.local.paths:
        raise _line_merge_fallback(path, draft)
    return target


def _restore_template(path: str, target: str, loaded: Loaded, draft: Draft) -> Restored:
    """Match the merged file's documents with the template's, then restore the template."""
    template, state = loaded.local.templates[path], draft.files[target]
    merged = decode_lenient(state.content if state else b"")
    if merged == template.yaml:
        return Restored(template.source)
    if loaded.local.text(path) != template.yaml:  # a `List` was converted
        raise UnsafeTemplate
    results = {r.index: m.text for m in draft.resources if (r := m.unit.local) and r.path == path}
    texts = [results.get(r.index, r.part.text) for r in file_documents(loaded.local, path)]
    survivors = {i: Part(text, path, 1) for i, text in enumerate(texts) if text is not None}
    header, body = split_header(merged)
    parts, indexes = Stream(body, has_header=False).parts, [*survivors]
    pairs = {
        j: indexes[i]
        for i, j in align([*map(_document_key, survivors.values())], [*map(_document_key, parts)])
    }
    if not all(survivors[i].is_empty for i in survivors.keys() - pairs.values()):
        raise UnsafeTemplate
    kept: list[str | None] = [None] * len(texts)
    added, after = [], -1
    for j, part in enumerate(parts):
        if j in pairs:
            kept[after := pairs[j]] = part.text
        else:
            added.append((after, part.text))
    return rebuild_template(template, header, kept, added, match_template_positions)


def _document_key(part: Part) -> Hashable:
    return document_identity(part) or repr(part.document.data)


def _template_warnings(path: str, result: Restored, tags: list[str]) -> Iterator[Decision]:
    """Report lines by number only, because they may hold secrets."""
    text, enclosed, uneven = result
    evaluated = sorted({text.count("\n", 0, text.index(tag)) + 1 for tag in tags})
    for lines, problem in (
        (enclosed, "upstream's new entry is inside a local condition or loop"),
        (uneven, "upstream's change reached only one branch of a local condition"),
        (evaluated, "upstream's new text has braces that the template engine will evaluate"),
    ):
        if lines:
            note = f"{problem} (line {', '.join(map(str, lines))})"
            case = Case(Place(path), subject=Subject.FILE)
            yield note_decision(case, Rule.UPSTREAM_ONLY, note)._replace(check="local-template")
