"""Lay out a config file whose keys are decided: local order, plus upstream's comment changes."""

from collections import Counter, defaultdict
from collections.abc import Container, Hashable, Iterator, Mapping

from pkgupdate.document.alignment import align
from pkgupdate.document.config_files.parse import ConfigFile
from pkgupdate.document.config_files.statements import Name, Statement
from pkgupdate.merge.sides import Sides
from pkgupdate.util.regex import regex

_SETTING = regex(r"[\s#;!]*+(?:export +)?([\w.-]+) *=")


def render_config_text(files: Sides[ConfigFile], merged: Mapping[Name, Statement]) -> str:
    """Return the text that has exactly the `merged` assignments and headers."""
    parts: list[str] = []
    for name in _section_order(files):
        sides = Sides(*(file.sections.get(name, []) for file in files))
        if name in merged and not sides.upstream:  # a retained section keeps all its comments
            sides = sides._replace(original=[])
        if name in files.local.sections:
            parts += _section_lines(sides, merged)
        elif name in merged:
            parts += _section_lines(sides._replace(original=[]), merged)
    return "".join(parts)


def _section_order(files: Sides[ConfigFile]) -> Iterator[Name]:
    """Put each new section after its upstream predecessor and any local additions there."""
    _, upstream, local = (file.sections for file in files)
    followers: dict[Name, list[Name]] = {}
    pending: list[Name] = []
    for name in upstream:
        if name in local:
            pending = followers[name] = []
        else:
            pending.append(name)
    pending = []
    for name in local:
        if name in upstream:
            yield from pending
            pending = followers[name]
        yield name
    yield from pending


def _section_lines(
    sides: Sides[list[Statement]], merged: Mapping[Name, Statement]
) -> Iterator[str]:
    original, upstream, local = sides
    in_upstream, in_local = (
        _match_statements(original, upstream),
        _match_statements(original, local),
    )
    retained = {s.path for s in local if s.path in merged} - {s.path for s in upstream}
    owners = _key_of_each_statement(original)
    removed = {k for i, k in in_local.items() if i not in in_upstream and owners[i] not in retained}
    insertions = _upstream_insertions(sides, in_upstream, in_local, merged)
    for k in range(len(local) + 1):
        own = [s for s in local[k : k + 1] if s.path or k not in removed]
        for statement in (*insertions.get(k, ()), *own):
            if not statement.path or statement.path in merged:
                yield merged.get(statement.path, statement).text


def _upstream_insertions(
    sides: Sides[list[Statement]],
    in_upstream: dict[int, int],
    in_local: dict[int, int],
    merged: Mapping[Name, Statement],
) -> dict[int, list[Statement]]:
    """Return upstream's new statements by the index of the local statement that they precede.

    Keys follow their upstream predecessor. Comments stay above their successor.
    """
    original, upstream, local = sides
    was = {j: i for i, j in in_upstream.items()}
    shared = _unique_pairs(upstream, local) | {
        j: in_local[i] for j, i in was.items() if i in in_local
    }
    known, owners = {*shared.values(), *in_local.values()}, _key_of_each_statement(upstream)
    twins = _match_commented_out_settings(upstream, local, shared)
    keys: dict[int, list[Statement]] = defaultdict(list)
    comments: dict[int, list[Statement]] = defaultdict(list)
    pending: list[Statement] = []
    point = 0
    for j, statement in enumerate(upstream):
        above = was.get(j, 0) - 1
        is_rewrite = above in in_local and above not in in_upstream and not original[above].path
        is_kept = not statement.path or statement.path in merged
        if j in twins and j not in was and is_kept:
            pending.append(statement)
        if (k := shared.get(j, twins.get(j))) is not None:
            comments[in_local[above] if is_rewrite else k] += pending
            pending, point = [], _skip_local_additions(local, k + 1, known)
        elif statement.path in merged:
            keys[point] += [*pending, statement]
            pending = []
        elif j not in was and (not owners[j] or owners[j] in merged):
            pending.append(statement)
    comments[len(local)] += pending
    return {
        at: _without_double_blank(keys[at] + comments.get(at, []), local, at)
        for at in {*keys, *comments}
    }


def _match_commented_out_settings(
    upstream: list[Statement], local: list[Statement], shared: Mapping[int, int]
) -> dict[int, int]:
    """Match a setting on one side to its commented-out form on the other, such as `;port = 80`."""

    def index_by_setting(statements: list[Statement], skipped: Container[int]) -> dict[str, int]:
        found = ((_SETTING.match(s.text), i) for i, s in enumerate(statements) if i not in skipped)
        return {setting[1]: i for setting, i in found if setting}

    theirs, ours = index_by_setting(upstream, shared), index_by_setting(local, {*shared.values()})
    return {j: ours[name] for name, j in theirs.items() if name in ours}


def _without_double_blank(new: list[Statement], local: list[Statement], at: int) -> list[Statement]:
    return [] if at and local[at - 1].is_blank and all(s.is_blank for s in new) else new


def _skip_local_additions(local: list[Statement], start: int, known: set[int]) -> int:
    """Skip the keys that local added at `start`."""
    for k in range(start, len(local)):
        if k in known:
            break
        start = k + 1 if local[k].path else start
    return start


def _key_of_each_statement(statements: list[Statement]) -> list[Name]:
    """Return, for each statement, the key or header that it is or is directly above."""
    found = []
    owner: Name = ()
    for statement in reversed(statements):
        owner = () if statement.is_blank else statement.path or owner
        found.append(owner)
    return found[::-1]


def _statement_tokens(statements: list[Statement]) -> list[Hashable]:
    return [statement.path or statement.text.strip() for statement in statements]


def _match_statements(old: list[Statement], new: list[Statement]) -> dict[int, int]:
    return dict(align(_statement_tokens(old), _statement_tokens(new))) | _unique_pairs(old, new)


def _unique_pairs(old: list[Statement], new: list[Statement]) -> dict[int, int]:
    """Match keys and unrepeated comments, wherever they moved."""
    before, after = _statement_tokens(old), _statement_tokens(new)
    counts, places = Counter(before + after), {token: j for j, token in enumerate(after) if token}
    return {i: places[t] for i, t in enumerate(before) if t in places and counts[t] == 2}
