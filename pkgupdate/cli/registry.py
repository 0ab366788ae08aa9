"""The commands, with their functions and one-line help.

A module is imported only when its command runs, so that `--help` and completion stay fast. To add
a command, write its function (its signature defines its options) and add a line here.
"""

from typing import NamedTuple


class CommandEntry(NamedTuple):
    """A command. target: ``module:function``. options: its groups from `options.py`.

    A two-word name is a subcommand of a group or of another command.
    """

    target: str
    help: str
    options: tuple[str, ...] = ()


_COMMANDS = "pkgupdate.cli.commands."

_UPDATE = ("policy", "update", "render", "function", "upstream", "source", "version", "network")

COMMANDS: dict[str, CommandEntry] = {
    "setup": CommandEntry(
        _COMMANDS + "setup:setup", "Set up update pull requests for a repository.", ("network",)
    ),
    "get": CommandEntry(
        _COMMANDS + "get:get",
        "Fetch a package from its upstream into a new folder.",
        ("upstream", "source", "network"),
    ),
    "adopt": CommandEntry(
        _COMMANDS + "adopt:adopt", "Track manifests that you copied by hand.", ("source", "network")
    ),
    "update": CommandEntry(
        _COMMANDS + "update:update", "Merge upstream's changes into a package.", (*_UPDATE, "walk")
    ),
    "merge": CommandEntry(
        _COMMANDS + "merge:merge", "Merge three files or folders, without Git.", ("policy",)
    ),
    "plan": CommandEntry(
        _COMMANDS + "plan:plan", "Compute an update and store it for review.", _UPDATE
    ),
    "plan show": CommandEntry(_COMMANDS + "plan:show", "Show what a stored plan would do."),
    "review": CommandEntry(
        _COMMANDS + "review:review",
        "Review an update in a browser.",
        ("policy", "update", "upstream", "source"),
    ),
    "apply": CommandEntry(_COMMANDS + "apply:apply", "Apply a stored plan."),
    "recover": CommandEntry(
        _COMMANDS + "recover:recover", "Finish or roll back an interrupted update."
    ),
    "undo": CommandEntry(_COMMANDS + "recover:undo", "Revert the last update of a package."),
    "choose": CommandEntry(
        _COMMANDS + "choose:choose",
        "Revisit the collisions of the last update.",
        ("policy", "render", "function"),
    ),
    "render": CommandEntry(
        _COMMANDS + "render:render", "Run the functions of a package's pipeline.", ("function",)
    ),
    "eval": CommandEntry(
        _COMMANDS + "eval:eval_function", "Run one function, and record it for forks."
    ),
    "bisect": CommandEntry(
        _COMMANDS + "bisect:bisect",
        "Find the upstream commit that breaks a package.",
        ("upstream", "network"),
    ),
    "replay": CommandEntry(
        _COMMANDS + "replay:replay", "Cherry-pick local commits onto a package.", ("policy",)
    ),
    "diff": CommandEntry(
        _COMMANDS + "diff:diff",
        "Show local changes, upstream changes or both.",
        ("source", "network"),
    ),
    "status": CommandEntry(
        _COMMANDS + "status:status",
        "Show each package's version and local changes.",
        ("network",),
    ),
    "outdated": CommandEntry(
        _COMMANDS + "status:outdated", "List packages behind upstream.", ("version", "network")
    ),
    "log": CommandEntry(
        _COMMANDS + "log:log", "List upstream's commits since the fetch.", ("network",)
    ),
    "blame": CommandEntry(
        _COMMANDS + "blame:blame", "Show who set each value, and since when.", ("network",)
    ),
    "bot": CommandEntry(_COMMANDS + "bot:bot", "Open and merge update pull requests in CI."),
    "fleet discover": CommandEntry(
        _COMMANDS + "fleet:discover", "Find packages in many repositories.", ("network",)
    ),
    "fleet status": CommandEntry(
        _COMMANDS + "fleet:status", "Show how many forks are at which version.", ("network",)
    ),
    "fleet plan": CommandEntry(
        _COMMANDS + "fleet:plan", "Preview the update of each fork.", ("version", "network")
    ),
    "fleet update": CommandEntry(
        _COMMANDS + "fleet:update",
        "Push update branches and open pull requests.",
        ("version", "network"),
    ),
    "fleet report": CommandEntry(
        _COMMANDS + "fleet:report", "Write an HTML and a Markdown report.", ("network",)
    ),
    "tree": CommandEntry(_COMMANDS + "tree:tree", "List the resources of a package by file."),
    "init": CommandEntry(_COMMANDS + "init:init", "Create a package in a folder."),
    "protect": CommandEntry(
        _COMMANDS + "protect:protect", "Always keep the local value of a field."
    ),
    "unprotect": CommandEntry(_COMMANDS + "protect:unprotect", "Remove a protection."),
    "patch create": CommandEntry(_COMMANDS + "patch:create", "Create a patch from two versions."),
    "patch apply": CommandEntry(_COMMANDS + "patch:apply", "Apply patches to a file or a package."),
    "match": CommandEntry(_COMMANDS + "match:match", "Compare a package with live objects."),
    "config show": CommandEntry(
        _COMMANDS + "config:show", "Show each setting and where it comes from."
    ),
    "cache info": CommandEntry(
        _COMMANDS + "cache:info", "List fetched repositories and their sizes."
    ),
    "cache prune": CommandEntry(
        _COMMANDS + "cache:prune", "Remove repositories unused for 60 days."
    ),
    "cache clear": CommandEntry(_COMMANDS + "cache:clear", "Remove all cached repositories."),
    "config validate": CommandEntry(_COMMANDS + "config:validate", "Check policy files."),
    "config schema": CommandEntry(_COMMANDS + "config:schema", "Print the JSON Schema of a kind."),
    "fn": CommandEntry(_COMMANDS + "fn:fn", "Run as a KRM function on a ResourceList."),
    "check": CommandEntry(
        _COMMANDS + "check:check", "Check for conflict markers and broken packages."
    ),
    "resolve": CommandEntry(_COMMANDS + "resolve:resolve", "Finish a stopped Git merge."),
    "git enable": CommandEntry(_COMMANDS + "git:enable", "Let Git merge packages with pkgupdate."),
    "git disable": CommandEntry(_COMMANDS + "git:disable", "Remove the merge driver and hooks."),
    "git mergetool": CommandEntry(
        _COMMANDS + "review:mergetool", "Resolve conflicts in a browser."
    ),
    "git status": CommandEntry(
        _COMMANDS + "git:status", "Show whether the driver and hooks are active."
    ),
    "explain": CommandEntry(
        _COMMANDS + "help:explain", "Explain a term, error, warning or merge rule."
    ),
    "help": CommandEntry(_COMMANDS + "help:show_help", "Show what a command does."),
    "merge-driver": CommandEntry(_COMMANDS + "git:merge_driver", "Merge one file; Git calls this."),
    "hook run": CommandEntry(
        _COMMANDS + "hook:run", "Check a merge; the installed hooks call this."
    ),
}

GROUPS: dict[str, str] = {
    "fleet": "Update forks across many repositories.",
    "git": "Set up the Git merge driver and hooks.",
    "hook": "Entry points for the installed hooks.",
    "patch": "Create and apply strategic merge and JSON patches.",
    "cache": "Manage the cache of upstream repositories.",
    "config": "Show and validate settings.",
}

CORE_COMMANDS = (
    *("setup", "adopt", "get", "update", "outdated", "status"),
    *("diff", "choose", "protect", "undo", "bot"),
)
"""The everyday commands. `pkgupdate -h` lists only these."""

SECTIONS: dict[str, tuple[str, ...]] = {
    "Everyday commands": CORE_COMMANDS,
    "Update in separate steps": ("plan", "plan show", "review", "apply", "recover"),
    "Inspect packages": ("log", "blame", "bisect", "tree"),
    "Manage many forks": ("fleet", "replay"),
    "Set merge policy": ("unprotect", "config"),
    "Merge in Git": ("git", "check", "resolve"),
    "Run KRM functions": ("render", "eval", "fn"),
    "Work on files and resources": ("init", "merge", "patch", "match"),
    "More": ("explain", "cache"),
}
"""The commands that `pkgupdate --help` lists. The others are Git's, or second ways."""
