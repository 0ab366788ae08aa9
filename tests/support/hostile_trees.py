"""Unusual Git trees: those that a fetch must refuse, and those that it must accept."""

import os

from tests.security.hostile_repo import (
    EXEC,
    KPTFILE,
    SUBMODULE,
    Entry,
    Node,
    Pairs,
    config_map,
    link,
)

UNSAFE = "unsafe-path"


def nested(depth: int, name: str = "d") -> Node:
    node: Node = "x\n"
    for _ in range(depth):
        node = {name: node}
    return node


def shared(levels: int, width: int) -> Node:
    """A tree of `width ** levels` files in a handful of objects."""
    node: Node = "x\n"
    for _ in range(levels):
        node = {f"n{i}": node for i in range(width)}
    return node


REFUSED = {
    "parent": ({"..": {"x": "x"}}, UNSAFE),
    "parent-file": ({"..": "x"}, UNSAFE),
    "here": ({".": {"x": "x"}}, UNSAFE),
    "slash": ({"../x": "x"}, UNSAFE),
    "absolute": ({"/etc/x": "x"}, UNSAFE),
    "empty-name": ({"": "x"}, ""),
    "git": ({".git": {"hooks": {"pre-commit": Entry(EXEC, b"#!/bin/sh\n")}}}, UNSAFE),
    "git-file": ({".git": "gitdir: /elsewhere\n"}, UNSAFE),
    "git-link": ({".git": link("/elsewhere")}, UNSAFE),
    "git-upper": ({"sub": {".GIT": {"config": "x"}}}, UNSAFE),
    "git-dot": ({".git.": {"config": "x"}}, UNSAFE),
    "git-blank": ({".git ": {"config": "x"}}, UNSAFE),
    "git-short": ({"GIT~1": {"config": "x"}}, UNSAFE),
    "git-stream": ({".git::$INDEX_ALLOCATION": {"config": "x"}}, UNSAFE),
    "git-invisible": ({".g\u200cit": {"config": "x"}}, UNSAFE),
    "twins": ({"Web.yaml": "a: 1\n", "web.yaml": "a: 1\n"}, UNSAFE),
    "twin-link": ({"Sub": link("/tmp"), "sub": {"x": "x"}}, UNSAFE),
    "twins-composed": ({"caf\u00e9": "x", "cafe\u0301": "x"}, UNSAFE),
    "bare-repository": (
        {"HEAD": "ref: refs/heads/x\n", "objects": {"x": "x"}, "refs": {"x": "x"}, "config": "x"},
        UNSAFE,
    ),
    "bare-below": ({"sub": {"HEAD": "x", "objects": {"x": "x"}, "refs": {"x": "x"}}}, UNSAFE),
    "bare-common": ({"sub": {"head": "x", "commondir": "../x\n"}}, UNSAFE),
    "mode-zero": ({"z": Entry(b"0", b"z")}, UNSAFE),
    "mode-device": ({"z": Entry(b"20666", b"z")}, UNSAFE),
    "too-deep": ({"d": nested(250, "d" * 10)}, UNSAFE),
    "shared-trees": (shared(8, 10), "too-large"),
    "long-name": ({"n" * 300: "x"}, "apply-failed"),
    "kptfile-link": ({"Kptfile": link("/etc/passwd")}, "kptfile-broken"),
    "kptfile-deep": ({"Kptfile": "[" * 10_000}, "too-large"),
    "kptfile-binary": ({"Kptfile": b"\0\1\2"}, "kptfile-broken"),
    "kptfile-latin": ({"Kptfile": b"metadata: {name: caf\xe9}\n"}, "kptfile-broken"),
    "kptfile-bomb": (
        {"Kptfile": "a: &a [x,x]\n" + "".join(f"b{i}: &a [*a,*a]\n" for i in range(40))},
        "kptfile-broken",
    ),
}
TAKEN = {
    "link-outside": {"l": link("/etc/passwd")},
    "link-above": {"sub": {"l": link("../../outside")}},
    "link-loop": {"l": link("l")},
    "link-newline": {"l": link("a\nb\x1b[2J")},
    "link-and-folder": Pairs([("Kptfile", KPTFILE), ("x", link("/tmp")), ("x", {"y": "y"})]),
    "same-name-twice": Pairs([("Kptfile", KPTFILE), ("x", "1"), ("x", "2")]),
    "policy-link": {"pkgupdate.yaml": link("/etc/passwd")},
    "krmignore-link": {".krmignore": link("/etc/passwd")},
    "attributes": {".gitattributes": "* filter=evil diff=evil merge=evil\n", ".gitmodules": "x"},
    "submodule": {"sub": Entry(SUBMODULE, b"")},
    "hooks-folder": {"hooks": {"post-checkout": Entry(EXEC, b"#!/bin/sh\nexit 1\n")}},
    "newline": {"a\nb.yaml": config_map()},
    "escape": {"\x1b[31mred\x1b]0;t\x07.yaml": config_map()},
    "bidi": {"\u202egnp.yaml": config_map()},
    "not-utf8": {os.fsdecode(b"\xff\xfe.yaml"): config_map()},
    "option": {"--help.yaml": config_map(), "-rf": "x"},
    "backslash": {"..\\..\\x.yaml": config_map(), "C:\\x": "x"},
    "odd-mode": {"x": Entry(b"100777", b"x"), "y": Entry(b"104755", b"y")},
    "blank-names": {" ": "x", "  ": "y", "con": "z", "nul.yaml": "a: 1\n"},
    "python-tags": {"x.yaml": "a: !!python/object/apply:os.system ['exit 1']\n"},
    "all-of-yaml": {"x.yaml": "%YAML 9.9\n---\n? [a]\n: b\n", "y.yaml": "\ufeff\r\n...\n---\n"},
}
