"""Tries updates between real versions of real packages, with random edits in the local copy.

Usage: python tools/try_histories.py REPOSITORY... [--directory DIR] [--count 100] [--seed 1]
                                     [--commands git|archive|download|chart]

REPOSITORY is a Git repository on this machine, bare or not. Its packages are the folders that have,
or had, a Kptfile; `--directory` names others. Each update takes two commits of a package, edits a
copy of the older one, and merges. What comes out is judged with PyYAML alone:

- no edit lands in another resource, and none is lost without a word in the report;
- no resource is there twice that upstream and the local copy have once;
- the comment at the head of a file stays, once;
- without edits nothing collides, and the result is what upstream has, also if the copy has the
  marks that kpt writes into what it fetches.

With `--commands`, the two versions are then published as that kind of source, and every command
runs on a copy with colliding edits; see command_recipes.py. None may have an internal error or
refuse, and all ways to update must give the same files. Each command that an output advises then
runs on a copy; see tests/support/advice.py. This needs kpt, and helm for a chart.
"""

import argparse
import json
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import lru_cache, partial
from pathlib import Path

import yaml
from command_recipes import commands_without_recipe, try_commands
from published_sources import PUBLISHERS, Files, UnusableError

from pkgupdate.api import merge_package
from pkgupdate.cli.registry import COMMANDS
from pkgupdate.package.changes import PackageMerge

Name = tuple[str, str, str]
"""Kind, namespace and name of a resource."""

_KPT_MARK = "internal.kpt.dev/upstream-identifier"
_NOT_EDITED = ("apiVersion", "kind", "name", "namespace", "generateName", _KPT_MARK)


class History:
    """The versions of a folder in a Git repository."""

    def __init__(self, repository: str, directory: str) -> None:
        self._repository = repository
        self.directory = directory
        log = self._git("log", "--all", "--format=%H", "--reverse", "--", directory or ".")
        self.commits = log.decode().split()

    def updates(self) -> Iterator[tuple[str, str]]:
        """Each commit that changed the folder, after the one that it changed it from."""
        log = ("log", "--all", "--topo-order", "--reverse", "--parents", "--format=%H %P")
        for line in self._git(*log, "--", self.directory or ".").decode().splitlines():
            commit, *parents = line.split()
            yield from ((parent, commit) for parent in parents[:1])

    def files(self, commit: str) -> dict[str, bytes]:
        """The regular files of one version, by their paths in the folder."""
        place = f"{commit}:{self.directory}" if self.directory else commit
        try:
            listing = self._git("ls-tree", "-r", "-z", place).decode()
        except subprocess.CalledProcessError:
            return {}
        found = {}
        for line in filter(None, listing.split("\0")):
            about, _, path = line.partition("\t")
            mode, _, oid = about.split()
            if mode.startswith("100"):
                found[path] = oid
        return dict(zip(found, self._read(list(found.values())), strict=True))

    def _read(self, oids: list[str]) -> Iterator[bytes]:
        text = self._git("cat-file", "--batch", stdin="\n".join(oids).encode())
        at = 0
        for _ in oids:
            end = text.index(b"\n", at)
            size = int(text[at:end].split()[2])
            yield text[end + 1 : end + 1 + size]
            at = end + size + 2

    def _git(self, *args: str, stdin: bytes = b"") -> bytes:
        command = ["git", "-C", self._repository, *args]
        return subprocess.run(command, input=stdin, check=True, capture_output=True).stdout


def package_directories(repository: str) -> list[str]:
    """The outermost folders that have, or had, a Kptfile."""
    command = ["git", "-C", repository, "log", "--all", "--root", "--format=", "--name-only"]
    done = subprocess.run(
        [*command, "--", "*Kptfile"], check=True, capture_output=True, text=True, errors="replace"
    )
    found = sorted({path.rpartition("/")[0] for path in done.stdout.splitlines() if path})
    return [d for d in found if not any(d.startswith(f"{other}/") for other in found if other)]


@dataclass(frozen=True, slots=True)
class Edit:
    """One change of the local copy: `mark` is nowhere else."""

    mark: str
    path: str
    resource: Name


@dataclass(slots=True)
class Resources:
    """The resources of a package as PyYAML reads them."""

    texts: dict[Name, list[tuple[str, str]]] = field(default_factory=dict)

    @classmethod
    def of(cls, files: Files) -> Resources:
        """Those of all YAML files that can be read; each with its file and the text of its data."""
        found = cls()
        for path, content in sorted(files.items()):
            for data in _documents(path, content):
                if (name := _name(data)) is not None:
                    found.texts.setdefault(name, []).append(
                        (path, json.dumps(data, sort_keys=True))
                    )
        return found


def _documents(path: str, content: bytes) -> list[object]:
    return _read(content) if path.endswith((".yaml", ".yml")) else []


@lru_cache(maxsize=1 << 14)
def _read(content: bytes) -> list[object]:
    try:
        return list(yaml.load_all(content, yaml.CBaseLoader))
    except yaml.YAMLError, RecursionError:
        return []


def _name(data: object) -> Name | None:
    if not isinstance(data, dict) or not isinstance(data.get("metadata"), dict):
        return None
    metadata = data["metadata"]
    name, kind = metadata.get("name"), data.get("kind")
    if not isinstance(name, str) or not isinstance(kind, str):
        return None
    return kind, str(metadata.get("namespace", "")), name


def edited(
    files: Files, count: int, chance: random.Random, upstream: Files | None = None
) -> tuple[dict[str, bytes], list[Edit]]:
    """A copy with some values of resources changed, labels and comments added.

    What functions are configured by is left alone, as it gives other resources other values.
    With `upstream`, only fields that it changes are edited.
    """
    copy = dict(files)
    edits: list[Edit] = []
    kptfiles = b"\n".join(text for path, text in files.items() if path.endswith("Kptfile"))
    configs = tuple(re.findall(r"configPath: *(\S+)", kptfiles.decode()))
    paths = [
        path
        for path in sorted(files)
        if not path.endswith(configs) and any(map(_name, _documents(path, files[path])))
    ]
    if upstream is not None:
        paths = [path for path in paths if upstream.get(path) != files[path]]
    for number in range(count if paths else 0):
        path = chance.choice(paths)
        text = copy[path].decode()
        later = (upstream or {}).get(path, b"").decode(errors="replace")
        places = [place for place in _places(text) if _field_at(text, place[1]) not in later]
        if not places:
            continue
        start, end, name = chance.choice(places)
        mark = f"mine-{number}-{chance.randrange(10**6)}"
        line_end = text.find("\n", end)
        way = chance.choice(["value", "value", "comment"])
        if way == "comment" and line_end >= 0 and "#" not in text[end:line_end]:
            text = f"{text[:line_end]} # {mark}{text[line_end:]}"
        else:
            text = text[:start] + mark + text[end:]
        copy[path] = text.encode()
        edits.append(Edit(mark, path, name))
    return copy, [edit for edit in edits if edit.mark.encode() in copy[edit.path]]


def _field_at(text: str, end: int) -> str:
    """The key and the value that ends at this index."""
    return text[text.rfind("\n", 0, end) + 1 : end].lstrip(" -")


def with_collisions(files: Files, upstream: Files, chance: random.Random) -> Files:
    """A copy with edits where upstream has changes and elsewhere, and maybe without a file."""
    copy, _ = edited(files, 6, chance, upstream)
    copy, _ = edited(copy, 3, chance)
    changed = [path for path in sorted(files) if upstream.get(path) != files[path]]
    manifests = [path for path in changed if any(map(_name, _documents(path, files[path])))]
    if len(manifests) > 2 and chance.random() < 0.5:
        del copy[chance.choice(manifests)]
    return copy


def _places(text: str) -> Iterator[tuple[int, int, Name]]:
    """The plain values on lines of their own, each with its resource."""
    for root in yaml.compose_all(text, yaml.CBaseLoader):
        constructor = yaml.constructor.BaseConstructor()
        name = _name(constructor.construct_document(root)) if root else None
        if name is None:
            continue
        pending = [root]
        while pending:
            node = pending.pop()
            if isinstance(node, yaml.SequenceNode):
                pending += node.value
            elif isinstance(node, yaml.MappingNode) and not node.flow_style:
                for key, value in node.value:
                    if not isinstance(value, yaml.ScalarNode):
                        pending.append(value)
                    elif (
                        value.style in (None, "")
                        and value.value
                        and key.value not in _NOT_EDITED
                        and value.start_mark.line == value.end_mark.line
                        and text[value.start_mark.index : value.end_mark.index] == value.value
                    ):
                        yield value.start_mark.index, value.end_mark.index, name


def marked_by_kpt(files: Files) -> dict[str, bytes]:
    """The files as kpt leaves them when it fetches them: merge comments and identifiers."""
    copy = dict(files)
    for path, content in files.items():
        documents = _documents(path, content)
        parts = re.split(r"(?m)^(?=---)", content.decode()) if documents else []
        if len(list(filter(_has_data, parts))) != len(documents):
            continue
        for i, part in enumerate(parts):
            [data] = _documents(path, part.encode()) or [None]
            if (name := _name(data)) is not None:
                parts[i] = _marked(part, data, name)
        if parts:
            copy[path] = "".join(parts).encode()
    return copy


def _has_data(text: str) -> bool:
    return any(_documents("x.yaml", text.encode()))


def _marked(text: str, data: object, name: Name) -> str:
    assert isinstance(data, dict)
    kind, namespace, called = name
    group = data.get("apiVersion", "").rpartition("/")[0]
    identifier = f"{_KPT_MARK}: '{group}|{kind}|{namespace or 'default'}|{called}'"
    start = re.search(r"(?m)^metadata:[ \t]*(?:#.*)?\n( +)", text)
    if start is None or text.count(f"\n{start[1]}annotations:") > 1:  # kpt cannot read that
        return text
    indent = start[1]
    new = f"metadata: # kpt-merge: {namespace}/{called}\n{indent}"
    if _KPT_MARK in text:
        text = re.sub(rf"{_KPT_MARK}: .*", lambda _: identifier, text, count=1)
        return text[: start.start()] + new + text[start.end() :]
    annotations = re.search(rf"(?m)^{indent}annotations:[ \t]*\n( +)", text)
    if annotations and data["metadata"].get("annotations"):
        text = (
            text[: annotations.end()]
            + f"{identifier}\n{annotations[1]}"
            + text[annotations.end() :]
        )
    elif "annotations" not in data["metadata"]:
        new += f"annotations:\n{indent}  {identifier}\n{indent}"
    return text[: start.start()] + new + text[start.end() :]


def fetched_by_kpt(files: Files) -> dict[str, bytes]:
    """Return the files as the installed kpt fetches them."""
    with tempfile.TemporaryDirectory() as place:
        up, use = Path(place, "up"), Path(place, "use")
        for path, content in files.items():
            (up / "pkg" / path).parent.mkdir(parents=True, exist_ok=True)
            (up / "pkg" / path).write_bytes(content)
        kptfile = up / "pkg/Kptfile"
        if not kptfile.exists():
            kptfile.write_text("apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: pkg\n")
        use.mkdir()
        environment = os.environ | {"KPT_CACHE_DIR": f"{place}/cache"}
        for command in (
            ["git", "init", "-q", "-b", "main"],
            ["git", "add", "-A", "-f"],
            ["git", "-c", "user.name=t", "-c", "user.email=t", "commit", "-q", "-m", "all"],
            ["kpt", "pkg", "get", f"{up}/.git/pkg@main", str(use / "pkg")],
        ):
            done = subprocess.run(command, cwd=up, env=environment, capture_output=True)
            if done.returncode:
                return marked_by_kpt(files)  # kpt refuses unknown fields and templates
        found = {path: use / "pkg" / path for path in files}
        return {path: file.read_bytes() for path, file in found.items() if file.is_file()}


def after(local: Files, merge: PackageMerge) -> dict[str, bytes]:
    """The local files with the changes of a merge."""
    files = dict(local)
    for change in merge.changes:
        if change.after is None:
            del files[change.path]
        else:
            files[change.path] = change.after.content
    return files


def judge(
    original: Files, upstream: Files, local: Files, edits: list[Edit], merge: PackageMerge
) -> Iterator[str]:
    """Describe each problem in the result of a merge."""
    result = after(local, merge)
    sides = [Resources.of(files).texts for files in (original, upstream, local)]
    found = Resources.of(result).texts
    for name, places in found.items():
        known = max(len(side.get(name, ())) for side in sides)
        if len(places) > known:
            yield f"doubled: {'/'.join(name)} in {', '.join(path for path, _ in places)}"
    said = "\n".join(f"{d.file} {d.resource} {d.local} {d.note}" for d in merge.decisions)
    for edit in edits:
        yield from _judge_edit(edit, result, found, sides, said, local)
    yield from _judge_headers(original, upstream, local, result)
    if not edits:
        for decision in merge.decisions:
            if decision.kind == "collision" and decision.rule != "not-yaml":
                place = f"{decision.file} {decision.resource} {decision.path}"
                yield f"collision without an edit: {place}"
        for name, places in sides[1].items():
            if [_unmarked(t) for _, t in places] != [_unmarked(t) for _, t in found.get(name, ())]:
                yield f"not as upstream has it: {'/'.join(name)} of {places[0][0]}"
        for name in found.keys() - sides[1].keys():
            yield f"not gone: {'/'.join(name)}"


def _unmarked(text: str) -> str:
    text = re.sub(rf'"{_KPT_MARK}": "[^"]*"(?:, )?', "", text)
    text = re.sub(r'"[^"]*/blueprint": "kpt-[a-z-]+"(?:, )?', "", text)
    text = re.sub(r",kpt-(pkg|fn|live)[a-z-]*", "", text)
    text = text.replace('"annotations": {}, ', "").replace('"annotations": "", ', "")
    return text.replace(", }", "}")


def _judge_edit(
    edit: Edit,
    result: Files,
    found: Mapping[Name, list[tuple[str, str]]],
    sides: Sequence[Mapping[Name, list[tuple[str, str]]]],
    said: str,
    files: Files,
) -> Iterator[str]:
    holders = [path for path, content in result.items() if edit.mark.encode() in content]
    if not holders:
        if edit.mark not in said and "/".join(filter(None, edit.resource)) not in said:
            yield f"lost without a word: {edit}"
        return
    if len(holders) > 1:
        yield f"an edit is there twice: {edit} in {holders}"
    owners = [name for name, places in found.items() for _, text in places if edit.mark in text]
    original, upstream, _ = sides
    is_renamed = (
        edit.resource not in upstream
        and owners[:1]
        and owners[0] not in original
        and (
            re.sub("-[a-z0-9]{10}$", "", edit.resource[2]) in owners[0][2]  # a hash by kustomize
            or owners[0][2] in edit.resource[2]
            or _setters(result[holders[0]], owners[0][2])
            & _setters(files[edit.path], edit.resource[2])
        )
    )
    if owners and edit.resource not in owners and not is_renamed:
        yield f"in another resource: {edit} in {'/'.join(owners[0])} of {holders[0]}"


def _setters(content: bytes, name: str) -> set[str]:
    """Return the setter patterns that produce a name."""
    patterns = re.findall(rf"name: {re.escape(name)} # kpt-set: (.+)", content.decode())
    return {re.sub(r"\$\{.*?\}", "${}", pattern) for pattern in patterns}


def _judge_headers(original: Files, upstream: Files, local: Files, result: Files) -> Iterator[str]:
    for path in sorted(original.keys() & upstream.keys() & local.keys() & result.keys()):
        if not path.endswith((".yaml", ".yml")):
            continue
        before, new, mine, now = (
            _header(files[path]) for files in (original, upstream, local, result)
        )
        wanted = mine if before == new else new
        if before == mine and now != wanted:
            yield f"header of {path}: {len(now)} lines, not {len(wanted)}"


def _header(content: bytes) -> list[str]:
    lines = []
    for line in content.decode(errors="replace").splitlines():
        if line.strip() and (not line.startswith(("#", "---")) or (lines and line[0] == "-")):
            break
        if line.startswith("#"):
            lines.append(line.strip())
    return lines


def main() -> int:
    """Try updates, print what is wrong; 1 if anything is."""
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("repositories", nargs="+", metavar="REPOSITORY")
    parser.add_argument("--directory", action="append", default=[])
    parser.add_argument("--count", type=int, default=100)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--files", type=int, default=150, help="take no larger packages")
    parser.add_argument("--bytes", type=int, default=10**8, help="leave larger files out")
    parser.add_argument("--kpt", action="store_true", help="unedited copies, fetched by kpt")
    parser.add_argument("--only", type=int, help="run this one update alone")
    parser.add_argument("--commands", choices=PUBLISHERS, help="run every command, on this source")
    parser.add_argument(
        "--command", action="append", default=[], choices=COMMANDS, metavar="NAME", help="only this"
    )
    parser.add_argument("--keep", type=Path, metavar="DIR", help="where the commands' files stay")
    options = parser.parse_args()
    if options.commands and (forgotten := commands_without_recipe()):
        sys.exit(f"no recipe in command_recipes.py: {', '.join(forgotten)}")
    faults: Counter[str] = Counter()
    for repository in options.repositories:
        faults += _try(repository, options)
    print(dict(faults) or "nothing is wrong")
    return bool(faults)


def _try(repository: str, options: argparse.Namespace) -> Counter[str]:
    chance = random.Random(options.seed)
    directories = options.directory or package_directories(repository)
    histories: dict[str, History] = {}
    faults: Counter[str] = Counter()
    done, number, spent = 0, 0, 0.0
    while done < options.count and number < 20 * options.count:
        number += 1
        seed = f"{options.seed}-{number}"
        chance = random.Random(seed)
        directory = chance.choice(directories)
        if directory not in histories:
            histories[directory] = History(repository, directory)
        history = histories[directory]
        if len(history.commits) < 2:
            continue
        first, second = sorted(chance.sample(range(len(history.commits)), 2))
        if options.only and number != options.only:
            continue
        original, between, upstream = (
            {path: c for path, c in history.files(commit).items() if len(c) <= options.bytes}
            for commit in (history.commits[i] for i in (first, (first + second) // 2, second))
        )
        if not original or not upstream or original == upstream or len(original) > options.files:
            continue
        if options.kpt:
            local = fetched_by_kpt(original)
        else:
            local = marked_by_kpt(original) if chance.random() < 0.5 else original
        count = 0 if options.kpt else chance.choice([0, 1, 3, 10])
        local, edits = edited(local, count, chance)
        start = time.process_time()
        merge = merge_package(original, upstream, local, merge_comments=chance.random() < 0.5)
        spent += time.process_time() - start
        wrong = list(judge(original, upstream, local, edits, merge))
        if options.commands:
            try:
                wrong += _try_commands([original, between or original, upstream], options, chance)
            except UnusableError as error:
                print(f"{number}: no {options.commands}: {' '.join(str(error).split())[:200]}")
                continue
        done += 1
        if wrong:
            commits = (history.commits[i][:10] for i in (first, second))
            print(f"{number}: {Path(repository).parent.name} {directory} {'..'.join(commits)}")
        for line in wrong:
            faults[line.partition(":")[0].partition(" of ")[0]] += 1
            print("   ", line)
        sys.stdout.flush()
    print(f"{repository}: {done} updates, {spent:.1f} s")
    return faults


def _try_commands(
    versions: Sequence[Files], options: argparse.Namespace, chance: random.Random
) -> list[str]:
    folder = Path(tempfile.mkdtemp(prefix="commands-", dir=options.keep)).resolve()
    edit = partial(with_collisions, chance=chance)
    try:
        trial = try_commands(folder, options.commands, versions, edit, chance, options.command)
    finally:
        if not options.keep:
            shutil.rmtree(folder)
    print(f"tried the commands on {trial.collisions} collisions", folder if options.keep else "")
    print(f"advised commands: {trial.advice['run']} run, {trial.advice['parsed']} only parsed")
    return trial.problems


if __name__ == "__main__":
    sys.exit(main())
