"""The commands, with their functions and one-line help.

A module is imported only when its command runs, so that `--help` and completion stay fast. To add
a command, write its function (its signature defines its options) and add a line here.
"""

from __future__ import annotations

from typing import NamedTuple


class Entry(NamedTuple):
    """A command. target: ``module:function``. options: its groups from `options.py`.

    A two-word name is a subcommand of a group or of another command.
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
        "Review an update in a browser.",
        ("policy", "update", "upstream", "source"),
    ),
    "apply": Entry(_COMMANDS + "apply:apply", "Apply a stored plan."),
    "recover": Entry(_COMMANDS + "recover:recover", "Finish or roll back an interrupted update."),
    "undo": Entry(_COMMANDS + "recover:undo", "Revert the last update of a package."),
    "choose": Entry(
        _COMMANDS + "choose:choose", "Revisit the collisions of the last update.", ("policy",)
    ),
    "render": Entry(
        _COMMANDS + "render:render", "Run the functions of a package's pipeline.", ("function",)
    ),
    "eval": Entry(_COMMANDS + "eval:eval_function", "Run one function, and record it for forks."),
    "bisect": Entry(
        _COMMANDS + "bisect:bisect",
        "Find the upstream commit that breaks a package.",
        ("upstream", "network"),
    ),
    "replay": Entry(
        _COMMANDS + "replay:replay", "Cherry-pick local commits onto a package.", ("policy",)
    ),
    "diff": Entry(
        _COMMANDS + "diff:diff",
        "Show local changes, upstream changes or both.",
        ("source", "network"),
    ),
    "status": Entry(
        _COMMANDS + "status:status",
        "Show each package's version and local changes.",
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
    "fleet plan": Entry(_COMMANDS + "fleet:plan", "Preview the update of each fork.", ("network",)),
    "fleet update": Entry(
        _COMMANDS + "fleet:update", "Push update branches and open pull requests.", ("network",)
    ),
    "fleet report": Entry(
        _COMMANDS + "fleet:report", "Write an HTML and a Markdown report.", ("network",)
    ),
    "tree": Entry(_COMMANDS + "tree:tree", "List the resources of a package by file."),
    "init": Entry(_COMMANDS + "init:init", "Create a package in a folder."),
    "protect": Entry(_COMMANDS + "protect:protect", "Always keep the local value of a field."),
    "unprotect": Entry(_COMMANDS + "protect:unprotect", "Remove a protection."),
    "patch create": Entry(_COMMANDS + "patch:create", "Create a patch from two versions."),
    "patch apply": Entry(_COMMANDS + "patch:apply", "Apply patches to a file or a package."),
    "match": Entry(_COMMANDS + "match:match", "Compare a package with live objects."),
    "config show": Entry(_COMMANDS + "config:show", "Show each setting and where it comes from."),
    "cache info": Entry(_COMMANDS + "cache:info", "List fetched repositories and their sizes."),
    "cache prune": Entry(_COMMANDS + "cache:prune", "Remove repositories unused for 60 days."),
    "cache clear": Entry(_COMMANDS + "cache:clear", "Remove all cached repositories."),
    "config validate": Entry(_COMMANDS + "config:validate", "Check policy files."),
    "config schema": Entry(_COMMANDS + "config:schema", "Print the JSON Schema of a kind."),
    "fn": Entry(_COMMANDS + "fn:fn", "Run as a KRM function on a ResourceList."),
    "check": Entry(_COMMANDS + "check:check", "Check for conflict markers and broken packages."),
    "resolve": Entry(_COMMANDS + "resolve:resolve", "Resolve Git conflicts interactively."),
    "git enable": Entry(_COMMANDS + "git:enable", "Let Git merge packages with pkgupdate."),
    "git disable": Entry(_COMMANDS + "git:disable", "Remove the merge driver and hooks."),
    "git mergetool": Entry(_COMMANDS + "review:mergetool", "Resolve conflicts in a browser."),
    "git status": Entry(_COMMANDS + "git:status", "Show whether the driver and hooks are active."),
    "explain": Entry(_COMMANDS + "help:explain", "Explain a term, error, warning or merge rule."),
    "help": Entry(_COMMANDS + "help:show_help", "Show what a command does."),
    "merge-driver": Entry(_COMMANDS + "git:merge_driver", "Merge one file; Git calls this."),
    "hook run": Entry(_COMMANDS + "hook:run", "Check a merge; the installed hooks call this."),
}

GROUPS: dict[str, str] = {
    "fleet": "Update forks across many repositories.",
    "git": "Set up the Git merge driver and hooks.",
    "hook": "Entry points for the installed hooks.",
    "patch": "Create and apply strategic merge and JSON patches.",
    "cache": "Manage the cache of upstream repositories.",
    "config": "Show and validate settings.",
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
    "Inspect packages": ("status", "outdated", "log", "diff", "blame", "bisect", "tree"),
    "Manage many forks": ("fleet",),
    "Set merge policy": ("protect", "unprotect", "config"),
    "Merge in Git": ("git", "check", "resolve"),
    "Work on files and resources": ("init", "merge", "patch", "match", "fn"),
    "More": ("explain", "help", "cache"),
}
"""The commands that `pkgupdate --help` lists. The others are called by Git."""
