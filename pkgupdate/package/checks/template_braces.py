"""Report upstream text that a local template's engine would read as the start of a tag."""

from collections import Counter
from collections.abc import Iterator
from typing import Final

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.merge_comment import is_fetched_copy
from pkgupdate.document.template import is_template
from pkgupdate.document.template_tags import JINJA_SUFFIXES, TAG, without_template_suffix
from pkgupdate.merge.decisions import Place
from pkgupdate.package.checks.context import CheckContext, Finding
from pkgupdate.util.file_names import YAML_SUFFIXES
from pkgupdate.util.lines import lines_of
from pkgupdate.util.regex import regex

_GO_SYNTAX: Final = regex(r"[\s({-][.$]\w|\{\{-?\s*(?:end|include|template)\b")
_GO_DEFINITION: Final = regex(r"\{\{-?\s*define\s")
"""A chart's `_helpers.tpl` can be valid YAML by chance, so `is_template` may miss it."""
_GO_OPENING: Final = regex(r"\{\{")
_JINJA_OPENING: Final = regex(r"\{[{%#]")
_RAW: Final = regex(r"\{%[-+]?\s*(end)?raw\b")


def unclosed_openings(ctx: CheckContext) -> Iterator[Finding]:
    """Report new lines such as a shell's `${#items[@]}`, where `{#` opens a Jinja comment.

    Restoring a template reports the complete tags that upstream adds.
    """
    for change in ctx.changes:
        if not change.before or not change.after or b"{" not in change.after.content:
            continue
        before, after = decode_lenient(change.before.content), decode_lenient(change.after.content)
        if not _JINJA_OPENING.search(after) or not _is_local_template(ctx, change.path, before):
            continue
        is_jinja = _is_jinja(change.path, before)
        known = Counter(line for _, line in _lines_with_opening(before, is_jinja=is_jinja))
        numbers = []
        for number, line in _lines_with_opening(after, is_jinja=is_jinja):
            known[line] -= 1
            if known[line] < 0:
                numbers.append(str(number))
        if numbers:
            message = f"upstream's new text opens a template tag (line {', '.join(numbers)})"
            hint = "Put it between `{% raw %}` and `{% endraw %}`." if is_jinja else ""
            yield Finding(Place(change.path), message, hint=hint)


def _is_local_template(ctx: CheckContext, path: str, text: str) -> bool:
    """Return whether a file became a template locally. Upstream's own templates are its affair."""
    original = ctx.sources.original.text(path) or ""
    if without_template_suffix(path) != path:
        return not (is_template(original) or _GO_DEFINITION.search(original))
    if not path.endswith(YAML_SUFFIXES) or is_fetched_copy(text, original):
        return False
    has_own_tags = not set(TAG.findall(text)) <= set(TAG.findall(original))
    return has_own_tags and is_template(text) and not is_template(original)


def _is_jinja(path: str, text: str) -> bool:
    """Heuristic: a Go template has a tag with `.Field`, `$variable` or one of its keywords."""
    tags = TAG.findall(text)
    if path.endswith(JINJA_SUFFIXES) or any(tag.startswith("{%") for tag in tags):
        return True
    return not any(map(_GO_SYNTAX.search, tags))


def _lines_with_opening(text: str, *, is_jinja: bool) -> Iterator[tuple[int, str]]:
    """Yield the lines that open a tag and do not close it, outside `raw` blocks."""
    opening = _JINJA_OPENING if is_jinja else _GO_OPENING
    is_raw = False
    for number, line in enumerate(lines_of(text), 1):
        if raw_tags := _RAW.findall(line):
            is_raw = raw_tags[-1] != "end"
        elif not is_raw and opening.search(TAG.sub("", line)):
            yield number, line.strip()
