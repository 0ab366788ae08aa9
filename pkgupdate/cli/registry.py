"""Every command of the program: where its function is, and its line in `--help`.

A module is imported only when its command runs, so that `--help` and completion stay fast. To add
a command, write its function (its signature are its options) and add a line here.
"""

from __future__ import annotations

from typing import NamedTuple


class Entry(NamedTuple):
    """target: ``module:function``. help: one line. options: groups of `options.py` it takes.

    A name of two words is a command in a group, or beside the command that the first one names.
    """

    target: str
    help: str
    options: tuple[str, ...] = ()


_COMMANDS = "pkgupdate.cli.commands."

_UPDATE = ("policy", "update", "render", "function", "upstream", "source", "network")

COMMANDS: dict[str, Entry] = {
    "get": Entry(
        _COMMANDS + "get:get",
        "Fetch a package from its upstream into a new folder.",
        ("upstream", "source", "network"),
    ),
    "adopt": Entry(
        _COMMANDS + "adopt:adopt", "Track manifests that you copied by hand.", ("source", "network")
    ),
    "update": Entry(
        _COMMANDS + "update:update", "Merge upstream's changes into a package.", (*_UPDATE, "walk")
    ),
    "merge": Entry(
        _COMMANDS + "merge:merge", "Merge three files or folders, without Git.", ("policy",)
    ),
    "plan": Entry(_COMMANDS + "plan:plan", "Compute an update and store it for review.", _UPDATE),
    "plan show": Entry(_COMMANDS + "plan:show", "Show what a stored plan would do."),
    "review": Entry(
        _COMMANDS + "review:review",
        "Decide on an update in a browser.",
        ("policy", "update", "upstream", "source"),
    ),
    "apply": Entry(_COMMANDS + "apply:apply", "Carry out a stored plan."),
    "recover": Entry(_COMMANDS + "recover:recover", "Finish or take back an interrupted update."),
    "undo": Entry(_COMMANDS + "recover:undo", "Take back the last update of a package."),
    "choose": Entry(
        _COMMANDS + "choose:choose", "Decide anew what collided in the last update.", ("policy",)
    ),
    "render": Entry(
        _COMMANDS + "render:render", "Run the functions of a package's pipeline.", ("function",)
    ),
    "eval": Entry(_COMMANDS + "eval:eval_function", "Run one function, and record it for forks."),
    "bisect": Entry(
        _COMMANDS + "bisect:bisect",
        "Find the commit of upstream that breaks a package.",
        ("upstream", "network"),
    ),
    "replay": Entry(
        _COMMANDS + "replay:replay", "Cherry-pick local commits onto a package.", ("policy",)
    ),
    "diff": Entry(
        _COMMANDS + "diff:diff",
        "Show what differs: local, upstream or both.",
        ("source", "network"),
    ),
    "status": Entry(
        _COMMANDS + "status:status",
        "Show where packages stand: ref, newest, local changes.",
        ("network",),
    ),
    "outdated": Entry(
        _COMMANDS + "status:outdated", "List packages behind upstream.", ("network",)
    ),
    "log": Entry(_COMMANDS + "log:log", "List upstream's commits since the fetch.", ("network",)),
    "blame": Entry(
        _COMMANDS + "blame:blame", "Show who set each value, and since when.", ("network",)
    ),
    "fleet discover": Entry(
        _COMMANDS + "fleet:discover", "Find packages in many repositories.", ("network",)
    ),
    "fleet status": Entry(
        _COMMANDS + "fleet:status", "Show how many forks are at which version.", ("network",)
    ),
    "fleet plan": Entry(
        _COMMANDS + "fleet:plan", "Show what would arrive in each fork.", ("network",)
    ),
    "fleet update": Entry(
        _COMMANDS + "fleet:update", "Update forks on branches, and hand these in.", ("network",)
    ),
    "fleet report": Entry(
        _COMMANDS + "fleet:report", "Write all of it into two files.", ("network",)
    ),
    "tree": Entry(_COMMANDS + "tree:tree", "List the resources of a package by file."),
    "init": Entry(_COMMANDS + "init:init", "Make a folder a package."),
    "protect": Entry(_COMMANDS + "protect:protect", "Let local always win at a place."),
    "unprotect": Entry(_COMMANDS + "protect:unprotect", "Take a protection back."),
    "patch create": Entry(_COMMANDS + "patch:create", "Make a patch out of two versions."),
    "patch apply": Entry(_COMMANDS + "patch:apply", "Put patches on a file or a package."),
    "match": Entry(_COMMANDS + "match:match", "Compare a package with live objects."),
    "config show": Entry(_COMMANDS + "config:show", "Show each setting and where it comes from."),
    "cache info": Entry(_COMMANDS + "cache:info", "List fetched repositories and their sizes."),
    "cache prune": Entry(_COMMANDS + "cache:prune", "Remove those unused for 60 days."),
    "cache clear": Entry(_COMMANDS + "cache:clear", "Remove all of them."),
    "config validate": Entry(_COMMANDS + "config:validate", "Check policy files."),
    "config schema": Entry(_COMMANDS + "config:schema", "Print the JSON Schema of a kind."),
    "fn": Entry(_COMMANDS + "fn:fn", "Run as a KRM function: a ResourceList in, one out."),
    "check": Entry(_COMMANDS + "check:check", "Look for what a merge or an edit left half done."),
    "resolve": Entry(_COMMANDS + "resolve:resolve", "Go through conflicts one by one."),
    "git enable": Entry(_COMMANDS + "git:enable", "Let Git merge packages with pkgupdate."),
    "git disable": Entry(_COMMANDS + "git:disable", "Take that back."),
    "git mergetool": Entry(_COMMANDS + "review:mergetool", "Decide conflicts in a browser."),
    "git status": Entry(_COMMANDS + "git:status", "Show what is set up, as Git sees it."),
    "explain": Entry(_COMMANDS + "help:explain", "Tell what an error or a rule means."),
    "help": Entry(_COMMANDS + "help:show_help", "Show what a command does."),
    "merge-driver": Entry(_COMMANDS + "git:merge_driver", "Merge one file; Git calls this."),
    "hook run": Entry(_COMMANDS + "hook:run", "Check a merge; the installed hooks call this."),
}

GROUPS: dict[str, str] = {
    "fleet": "Many forks in many repositories.",
    "git": "The merge driver and the hooks of a Git repository.",
    "hook": "What the installed hooks call.",
    "patch": "Strategic merge patches, JSON merge patches and JSON patches.",
    "cache": "The upstream repositories that were fetched.",
    "config": "Settings and where they come from.",
}

SECTIONS: dict[str, tuple[str, ...]] = {
    "Follow an upstream": (
        "get",
        "adopt",
        "update",
        "plan",
        "plan show",
        "review",
        "apply",
        "choose",
        "undo",
        "recover",
        "replay",
        "render",
        "eval",
    ),
    "See where packages stand": ("status", "outdated", "log", "diff", "blame", "bisect", "tree"),
    "Follow with many forks": ("fleet",),
    "Say who wins": ("protect", "unprotect", "config"),
    "Merge in Git": ("git", "check", "resolve"),
    "Work on files and resources": ("init", "merge", "patch", "match", "fn"),
    "More": ("explain", "help", "cache"),
}
"""What `pkgupdate --help` lists. Other commands are there for programs to call."""
