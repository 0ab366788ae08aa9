"""The three trees during one merge: filtered, read at most once, and counted."""

from __future__ import annotations

import posixpath
import re
from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import partial
from itertools import chain, product
from types import MappingProxyType

from pkgupdate.document.document import BOM
from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Stream, cut_header, has_marker, without_marker
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.lines import lines_of
from pkgupdate.merge.sides import Sides
from pkgupdate.package.changes import Stats
from pkgupdate.package.load.file_types import is_kustomization
from pkgupdate.package.tree import Entries, FileEntry, FileState, Tree
from pkgupdate.regex import regex

_CONFIG = regex(r"""(\bconfigPath:[ \t]+["']?)([^\s"'#,}]+)""")
_WORD = regex(r"(?<![^\W_])(?!v?[0-9]+(?![^\W_]))[^\W_]+")
"""In the name of a file, but for numbers and versions."""
_PART = regex(r"[^\W_]+")
_SHORT = 5
"""Words of so many letters may be two that differ in one: `prod` and `prd`, `east` and `est`."""


class Source:
    """One tree. Files can be hidden from the merge while it runs."""

    def __init__(
        self, tree: Tree, stats: Stats, renamed: Mapping[str, str] = MappingProxyType({})
    ) -> None:
        """`renamed`: folders with their new names, which Kptfiles of the tree do not know yet."""
        self._renamed = renamed
        self._tree = tree
        self._stats = stats
        self._contents: dict[str, bytes] = {}
        self._texts: dict[str, str | None] = {}
        self._streams: dict[str, Stream | None] = {}
        self._bodies: dict[str, tuple[str, Stream | None]] = {}
        self._header_ends: dict[str, int] = {}
        self.paths: set[str] = set(tree.entries)

    def hide(self, is_hidden: Callable[[str], bool]) -> None:
        """Leave files out from now on."""
        hidden = {path for path in self.paths if is_hidden(path)}
        self.paths = self.paths - hidden
        for path in hidden:
            self._texts.pop(path, None)
            self._streams.pop(path, None)
            self._bodies.pop(path, None)

    def entry(self, path: str) -> FileEntry | None:
        """The entry of a file, None if there is none."""
        return self._tree.entries[path] if path in self.paths else None

    def read(self, path: str) -> bytes:
        """The content of a file, or the target of a link."""
        content = self._contents.get(path)
        if content is None:
            content = self._contents[path] = self._tree.read(path)
            self._stats.files_read += 1
        return content

    def state(self, path: str) -> FileState | None:
        """A file with its content, None if there is none."""
        entry = self.entry(path)
        return FileState(entry.kind, self.read(path), entry.oid) if entry else None

    def state_before(self, path: str) -> FileState | None:
        """The same, of hidden files too."""
        entry = self._tree.entries.get(path)
        return FileState(entry.kind, self.read(path), entry.oid) if entry else None

    @property
    def documents_parsed(self) -> int:
        """How many documents of its files had to be parsed."""
        bodies = (body for _, body in self._bodies.values())
        streams = [stream for stream in (*self._streams.values(), *bodies) if stream]
        return sum(part.was_parsed for stream in streams for part in stream.parts)

    def text(self, path: str) -> str | None:
        """The text of a file; None for a file that is not there, or is no text."""
        if path not in self._texts:
            text = decode(self.read(path)) if path in self.paths else None
            if text and self._renamed and path.rpartition("/")[2] == KPTFILE:
                text = _CONFIG.sub(partial(self._config_now, path), text)
            self._texts[path] = text
        return self._texts[path]

    def _config_now(self, kptfile: str, config: re.Match[str]) -> str:
        """Where a function finds its configuration in the renamed folders."""
        folder = posixpath.dirname(kptfile)
        path = new_path(posixpath.normpath(path_in(folder, config[2])), self._renamed)
        return config[1] + posixpath.relpath(f"/{path}", f"/{folder}")

    def stream(self, path: str) -> Stream | None:
        """The documents of a file; None for a file that is not there, or is no text.

        Raises DocumentError `too-large`.
        """
        if path not in self._streams:
            text = self.text(path)
            self._streams[path] = None if text is None else Stream(text, name=path).within_limits()
        return self._streams[path]

    def header(self, path: str) -> str:
        """The comments at the top of a file (see `cut_header`), which belong to no document."""
        return self._cut(path)[0]

    def body(self, path: str) -> Stream | None:
        """Like `stream`, without the header."""
        return self._cut(path)[1]

    def end_header(self, path: str, end: int) -> None:
        """Let comments at the top of a file from an offset on belong to its first entry."""
        self._header_ends[path] = end

    def _cut(self, path: str) -> tuple[str, Stream | None]:
        if path not in self._bodies:
            text = self.text(path)
            header, rest = cut_header(text or "")
            if text and path in self._header_ends:
                end = self._header_ends[path]
                header, rest = text[:end], text[end:]
            first_line = header.count("\n") + 1
            body = Stream(rest, name=path, first_line=first_line, has_header=False)
            self._bodies[path] = header, None if text is None else body.within_limits()
        return self._bodies[path]


def cut_alike(sources: Sources, paths: Iterable[str]) -> None:
    """Let the headers of files that both sides changed end alike (see `merge.common_headers`)."""
    for path in paths:
        if len({source.entry(path) for source in sources} - {None}) < len(sources):
            continue
        texts = [source.text(path) or "" for source in sources]
        tops = [cut_header(text) for text in texts]
        if not any("#" in header for header, _ in tops):
            continue
        if (is_first := _moves_along(texts)) or _is_parted(tops):
            for source, (header, rest) in zip(sources, tops, strict=True):
                comments = without_marker(header.removeprefix(BOM))
                if is_first or not has_marker(rest):
                    source.end_header(path, len(header) - len(comments))
            continue
        if len({_opening(b) for _, b in tops}) == 1:
            continue
        from pkgupdate.merge.comments.headers import with_common_headers

        with suppress(DocumentError):
            documents = (Stream(text).parts[0].document for text in texts)
            cut = with_common_headers(Sides(*documents))
            for source, document in zip(sources, cut, strict=True):
                if document and 0 in document.geometry.heads:
                    source.end_header(path, document.geometry.heads[0] + len(BOM) * document.bom)


def _moves_along(texts: Sequence[str]) -> bool:
    """Are the comments at the top about the first document, not about the file?

    They are if they stand above a further document in some version.
    """
    heads = [
        [without_marker(cut_header(part.text)[0].removeprefix(BOM)).strip() for part in parts]
        for parts in (Stream(text).parts for text in texts)
    ]
    further = {head for side in heads for head in side[1:]}
    return any(side[0] and side[0] in further for side in heads if side)


def _is_parted(tops: Sequence[tuple[str, str]]) -> bool:
    """Does one version have the comments that others begin with below the first ``---`` line?

    tops: the header and the rest of each. What stands above that line there is another one.
    """
    above, below, others = set[str](), set[str](), set[str]()
    for header, rest in tops:
        if has_marker(rest):
            above |= _comments(header)
            below |= _comments(cut_header(rest)[0])
        else:
            others |= _comments(header)
    return not below.isdisjoint(others) and above.isdisjoint(others)


def _comments(header: str) -> set[str]:
    return {line.strip() for line in lines_of(header) if line.lstrip().startswith("#")}


def _opening(text: str) -> str:
    """What tells whether two documents may begin with another entry: the first key, or item."""
    line = text.partition("\n")[0]
    return line if line.startswith("-") else line.partition(":")[0]


def below(path: str, directory: str) -> bool:
    """Is the path in the directory, at any depth? (`""` is the root.)"""
    return not directory or path.startswith(directory + "/")


def ends(path: str) -> Iterator[str]:
    """The ends of the path, from the whole one down to the last name."""
    yield path
    while "/" in path:
        path = path.partition("/")[2]
        yield path


def in_moved_folders(before: Collection[str], after: Collection[str]) -> Iterator[tuple[str, str]]:
    """Pairs of which one is the end of the other, with its folder: `dev/a` and `envs/dev/a`."""
    for paths, others, is_back in ((before, after, False), (after, before, True)):
        for path in others:
            for end in ends(path):
                if end in paths and end != path and "/" in end:
                    yield (path, end) if is_back else (end, path)


def in_renamed_folders(before: Iterable[str], after: Iterable[str]) -> set[tuple[str, str]]:
    """Pairs of paths that differ in the names of outer folders, if it can be told which is which.

    No other has the same folder in it (`overlays/dev/a` and `envs/dev/a`), or one name begins with
    the other (`dev/a` and `development/a`).
    """
    places: dict[tuple[str, str], tuple[dict[str, str], dict[str, str]]]
    places = defaultdict(lambda: ({}, {}))
    for side, paths in enumerate((before, after)):
        for path in paths:
            names = path.split("/")
            for i, name in enumerate(names[:-1]):
                rest = "/".join(names[i + 1 :])
                places["/".join(names[:i]), rest][side][name] = path
                places["*", rest][side]["/".join(names[: i + 1])] = path
    pairs = set()
    for (_, rest), (olds, news) in places.items():
        if "/" in rest and len(olds) == len(news) == 1:
            pairs |= set(zip(olds.values(), news.values(), strict=True))
        pairs |= {(path, news[at]) for name, path in olds.items() for at in _starts(name, news)}
        pairs |= {(olds[at], path) for name, path in news.items() for at in _starts(name, olds)}
    return {(path, new_path) for path, new_path in pairs if path != new_path}


def words_of(path: str) -> frozenset[str]:
    """All words and numbers in a path, without the ending of the file."""
    return frozenset(_PART.findall(posixpath.splitext(path)[0]))


def pairs_by_words(before: Iterable[str], after: Iterable[str]) -> Mapping[str, str]:
    """The paths after a renaming that have all words of one from before, or none but these.

    Only those of which no other path could be meant.
    """
    words, new_words = ({path: words_of(path) for path in side} for side in (before, after))
    return clear_pairs(
        (path, new)
        for (path, old), (new, now) in product(words.items(), new_words.items())
        if old <= now or now <= old
    )


def clear_pairs(pairs: Iterable[tuple[str, str]]) -> Mapping[str, str]:
    """Those of the pairs of paths of which neither is in another pair."""
    pairs = list(pairs)
    times, new_times = map(Counter, zip(*pairs, strict=True)) if pairs else ({}, {})
    return {path: new for path, new in pairs if times[path] == new_times[new] == 1}


def are_variants(path: str, other: str, *versions: Source) -> bool:
    """Do the paths name two variants of one thing?

    As `values-prod.yaml` and `values-stage.yaml` do, or `prod/values.yaml` and `stage/values.yaml`,
    unless the one folder became the other one with all that was in it.

    versions: the ones that have the paths; without them, only the names tell.
    """
    names, others = path.split("/"), other.split("/")
    differing = [pair for pair in zip(names, others, strict=False) if pair[0] != pair[1]]
    if len(names) != len(others) or len(differing) != 1:
        return False
    old, new = ({name} for name in differing[0])
    if names[-1] != others[-1]:
        old, new = ({*_WORD.findall(name.rpartition(".")[0])} for name in differing[0])
        if old.isdisjoint(new):
            return False
    own = [*product(old - new, new - old)]
    if not own or any(_is_one_word(*pair) or _is_one_word(*pair[::-1]) for pair in own):
        return False
    return not versions or not _went_with_folder(path, other, *versions)


def _went_with_folder(path: str, other: str, before: Source, after: Source) -> bool:
    """Did the folder around a file get another name, as at least half of its other files tell?

    They do if they are the same there. What is in further folders, too, tells nothing, nor does a
    kustomization: variants have both in common.
    """
    end = next((end for end in ends(path) if other.endswith(f"/{end}")), "")
    old, new = (name.removesuffix(f"/{end}") for name in (path, other))
    if not end or old in folders_of(after.paths) or new in folders_of(before.paths):
        return False

    def own_files(side: Source, folder: str) -> set[tuple[str, FileEntry | None]]:
        times = Counter(map(side.entry, side.paths))
        inside = (p for p in side.paths if below(p, folder) and p not in (path, other))
        files = ((p.removeprefix(folder), side.entry(p)) for p in inside if not is_kustomization(p))
        return {(name, entry) for name, entry in files if times[entry] == 1}

    gone = own_files(before, old)
    return 0 < len(gone) <= 2 * len(gone & own_files(after, new))


def _is_one_word(word: str, other: str) -> bool:
    """Does the word begin with the other one, or is that the same one with a typing error?"""
    return word.startswith(other) or other in _mistyped(word)


def _mistyped(word: str) -> Iterator[str]:
    """A long word without one of its letters, and with two of them in the wrong order."""
    for i in range(len(word) if len(word) > _SHORT and word.isalpha() else 0):
        yield word[:i] + word[i + 1 :]
        yield word[:i] + word[i + 1 : i + 2] + word[i] + word[i + 2 :]


def _starts(name: str, others: Collection[str]) -> Iterator[str]:
    """Which of the others does the name begin with, as `development` with `dev`?"""
    return (name[:i] for i in range(2, len(name)) if name[i:].isalpha() and name[:i] in others)


def path_in(directory: str, path: str) -> str:
    """The path, in a directory of the root package (empty: the root itself)."""
    return f"{directory}/{path}" if directory else path


def ancestors(path: str) -> Iterator[str]:
    """The directories that the path is in, from the inside out, without the root."""
    while "/" in path:
        path = path.rpartition("/")[0]
        yield path


def new_path(path: str, renamed: Mapping[str, str]) -> str:
    """Where a file or folder of the older versions is after the renaming.

    renamed: new names by the old ones, of which that of the innermost place counts. The root has an
        empty one.
    """
    old = next((place for place in (path, *ancestors(path), "") if place in renamed), None)
    if old is None:
        return path
    return "/".join(filter(None, (renamed[old], path[len(old) :].removeprefix("/"))))


def old_path(path: str, renamed: Mapping[str, str]) -> str:
    """Where a file or folder was before the renaming (see `new_path`)."""
    return new_path(path, {new: old for old, new in renamed.items()})


def folders_of(paths: Iterable[str]) -> set[str]:
    """All directories that files are in, at any depth, the root (an empty path) among them."""
    return {"", *chain.from_iterable(map(ancestors, paths))}


def files_of(directories: Collection[str], paths: Iterable[str]) -> Mapping[str, set[str]]:
    """Which of the paths each of the directories has, at any depth."""
    found: Mapping[str, set[str]] = {directory: set() for directory in directories}
    for path in paths:
        for directory in ancestors(path):
            if directory in found:
                found[directory].add(path)
    return found


class FilteredTree:
    """A tree without some of its files."""

    def __init__(self, tree: Tree, keep: Callable[[str], bool]) -> None:
        """`keep` says by the path which files stay."""
        self._tree = tree
        self._entries = Entries(filter(keep, tree.entries), tree.entries.__getitem__)

    @property
    def entries(self) -> Mapping[str, FileEntry]:
        """The files that stay, by path."""
        return self._entries

    def read(self, path: str) -> bytes:
        """The content of a file, or the target of a link."""
        return self._tree.read(path)


Sources = Sides[Source]
