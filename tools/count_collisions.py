"""Count the collisions that updates of real packages leave, with and without each rule.

Usage: python tools/count_collisions.py REPOSITORY [FOLDER …] [--limit 100]

Every version of a package in the history of a Git repository is taken for one that a team fetched
and made its own: images come from its mirror; every setter that holds a word has another value,
which is filled in where a comment asks for it; a label, an argument, a function and a line of the
licence are added. The next version is upstream's. Without folders, those that have, or had, a
Kptfile are taken.
"""

import argparse
import re
from collections import Counter
from collections.abc import Iterable
from contextlib import nullcontext
from itertools import islice
from unittest.mock import patch

from try_histories import Files, History, package_directories

from pkgupdate.errors import PkgUpdateError
from pkgupdate.merge import policy
from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.merge.match import positional
from pkgupdate.merge.sides import Sides
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import MemoryTree

MIRROR = "mirror.example.com"
_IMAGE = re.compile(r"(\bimage: *[\"']?)(?:[\w-]+\.[\w.-]+(?::\d+)?/)?(?=[\w./-]+[:@]\w)")
_CONFIG_MAP = re.compile(r"^kind: ConfigMap$(?:.*\n)*?data:\n((?: +.*\n|\n)+)", re.MULTILINE)
_INLINE = re.compile(r"/apply-setters:.*\n +configMap:\n((?: {8,}.*\n)+)")
_SETTER = re.compile(
    r"^( +([\w.-]+): +[\"']?)([A-Za-z][^\s\"'#]*)(?=[\"']? *(?:#.*)?$)", re.MULTILINE
)
_ADDED = {
    re.compile(r"\A((?:#.*\n)+)"): r"\1# Changed by our team\n",
    re.compile(r"^( *labels:\n( +)(?=\w))", re.MULTILINE): r"\1team: ours\n\2",
    re.compile(r"^( *args:\n(?: *- [\w./:=-]+\n)*( *- )[\w./:=-]+\n)(?= *\w+:)", re.MULTILINE): (
        r"\1\2--ours\n"
    ),
    re.compile(r"^( *mutators:\n( *- )image:)", re.MULTILINE): r"\1 ours/check:v1\n\2image:",
}
"""What a team adds: where, and how."""
_FILLED = re.compile(r"(?<=: )(?P<value>\S.*?)(?= +# kpt-set: (?P<pattern>.*)$)", re.MULTILINE)


RULES: dict[Rule, str] = {
    Rule.IMAGE_PARTS: "splits_images",
    Rule.DERIVED: "fills_setters",
    Rule.TEXT: "merges_lines",
    Rule.JSON: "merges_json",
    Rule.YAML: "merges_yaml",
    Rule.COMMENT_LINES: "merges_comments",
    Rule.ITEM_RENAMED: "follows_contents",
    Rule.FREE_KEYS: "frees_keys",
    Rule.LIST_REPLACED: "",
    Rule.ORDER: "orders_items",
    Rule.WORDS: "marks_words",
    Rule.FILE_MOVED: "follows_files",
}
"""The finer rules, each with the refinement that turns it off."""


def made_our_own(files: Files) -> Files:
    """The package with images from a mirror, and with other values of its setters."""
    values: dict[str, str] = {}

    def choose(setter: re.Match[str]) -> str:
        before, name, value = setter.groups()
        values[name] = value if value in ("true", "false", "null") else f"our-{name}"
        return before + values[name]

    def fill(place: re.Match[str]) -> str:
        text = place["pattern"].strip()
        for name, value in values.items():
            text = text.replace("${" + name + "}", value)
        return place["value"] if "${" in text else text

    texts = {path: content.decode("utf-8", "surrogateescape") for path, content in files.items()}
    for path, text in texts.items():
        if path.endswith((".yaml", "Kptfile")):
            for place, addition in _ADDED.items():
                text = place.sub(addition, text)
            texts[path] = text
    for path, text in texts.items():
        if "setters" in path + text:
            block = _INLINE if path.endswith("Kptfile") else _CONFIG_MAP
            texts[path] = block.sub(lambda b: b[0].replace(b[1], _SETTER.sub(choose, b[1])), text)
    return {
        path: (
            text
            if path.endswith("Kptfile")
            else _IMAGE.sub(rf"\1{MIRROR}/", _FILLED.sub(fill, text))
        ).encode("utf-8", "surrogateescape")
        for path, text in texts.items()
    }


def collisions_without(rules: Iterable[Rule], sides: Sides[Files]) -> tuple[int, Counter[Rule]]:
    """How many collisions a merge without some rules leaves, and how often each rule decided."""
    refinements = policy.Refinements(**{RULES[rule]: False for rule in rules if RULES[rule]})
    joins_replaced = patch.object(positional, "replaces_all_items", return_value=False)
    with (
        patch.object(policy, "_REFINED", refinements),
        joins_replaced if Rule.LIST_REPLACED in rules else nullcontext(),
    ):
        decisions = merge_trees(sides.map(MemoryTree), policy=policy.Policy()).decisions
    collisions = sum(decision.kind is Kind.COLLISION for decision in decisions)
    return collisions, Counter(decision.rule for decision in decisions)


def main() -> None:
    """Print a table: how often each rule decided, and how many collisions stay without it."""
    parser = argparse.ArgumentParser()
    parser.add_argument("repository")
    parser.add_argument("folders", nargs="*")
    parser.add_argument("--limit", type=int, default=100, help="updates of each package")
    options = parser.parse_args()
    decided: Counter[Rule] = Counter()
    collisions: Counter[Rule] = Counter()
    number = with_all = with_none = 0
    for folder in options.folders or package_directories(options.repository):
        history = History(options.repository, folder)
        updates = (tuple(map(history.files, commits)) for commits in history.updates())
        for original, upstream in islice(filter(all, updates), options.limit):
            sides = Sides(original, upstream, made_our_own(original))
            try:
                left, rules = collisions_without((), sides)
                before, _ = collisions_without(tuple(RULES), sides)
                for rule in RULES:  # one that decided nothing changes nothing
                    without = collisions_without((rule,), sides)[0] if rules[rule] else left
                    collisions[rule] += without
            except PkgUpdateError as error:
                print(f"left out, in {folder}: {error}")
                continue
            number += 1
            with_all += left
            with_none += before
            decided += rules
    print(f"{number} updates, {with_all} collisions with all rules, {with_none} with none\n")
    print("| rule | decided | collisions without it |\n|---|---|---|")
    for rule in RULES:
        print(f"| `{rule}` | {decided[rule]} | {collisions[rule]} |")


if __name__ == "__main__":
    main()
