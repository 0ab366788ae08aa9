"""Format `--help`: examples first, then the options by subject.

Only help and the man page load this.
"""

import re
from typing import Any, Final

from pkgupdate.cli.second_ways import is_in_help, without_second_values
from pkgupdate.settings.table import SETTINGS

EXAMPLES: Final[dict[str, tuple[tuple[str, str], ...]]] = {
    "setup": (
        ("setup --dry-run", "see what would be tracked"),
        ("setup --host gitea", "for a server whose name does not identify its kind"),
    ),
    "get": (
        ("get https://git.example.com/catalog.git/shop@v1", "into the new folder shop"),
        ("get https://git.example.com/catalog.git/shop@latest apps/web", "the newest, as apps/web"),
        ("get --chart https://example.com/app@1.0.0 app --values app.yaml", "a rendered chart"),
        ("get --from - app", "the output of a generator"),
    ),
    "adopt": (
        ("adopt copy https://git.example.com/catalog.git/shop", "find the copied version"),
        ("adopt copy https://git.example.com/catalog.git/shop --original v1", "skip the search"),
    ),
    "update": (
        ("update shop@v2 --dry-run", "preview the changes and collisions"),
        ("update --all @latest --commit", "take each newest release, with one commit each"),
    ),
    "plan": (
        ("plan shop@v2 --output shop.json", "store the update for `apply`"),
        ("plan shop@v2 --edit", "decide collisions before it is stored"),
    ),
    "plan show": (
        ("plan show plan.json", "show its report"),
        ("plan show plan.json --format diff", "show its diff"),
    ),
    "review": (
        ("review shop@v2", "review the update before applying it"),
        ("review plan.json", "review a saved plan"),
    ),
    "apply": (
        ("apply plan.json --dry-run", "preview the plan"),
        ("apply plan.json", "write its changes"),
    ),
    "choose": (
        ("choose shop", "ask for each collision again"),
        ("choose shop --on-conflict local", "use the local value in every collision"),
    ),
    "undo": (
        ("undo shop", "restore the files"),
        ("undo apps/web apps/api", "revert two packages"),
    ),
    "recover": (
        ("recover shop", "after a crash or a full disk"),
        ("recover", "the current package"),
    ),
    "status": (
        ("status", "every package below this folder"),
        ("status --offline shop", "without contacting upstream"),
    ),
    "outdated": (
        ("outdated", "packages with a newer version"),
        ("outdated --exit-code", "exit 1 if there are any"),
    ),
    "log": (
        ("log shop", "what is new upstream"),
        ("log shop@v2 --oneline", "up to v2, a line for each commit"),
    ),
    "diff": (
        ("diff shop", "your own changes"),
        ("diff shop@v2 --diff-type 3way", "yours and upstream's, since the fetch"),
    ),
    "blame": (
        ("blame shop", "who changed which files"),
        ("blame shop Deployment web replicas", "who set this field"),
    ),
    "bisect": (
        ("bisect shop --good v1 --bad v7 -- make -C . test", "find the commit that fails a test"),
        ("bisect shop --good v1 --bad v7 -- grep -q http web.yaml", "any command will do"),
    ),
    "render": (
        ("render shop", "run the functions in its Kptfile"),
        ("render shop --best-effort", "skip unavailable functions"),
    ),
    "eval": (
        ("eval shop -i set-labels:v0.2 -- team=web", "label all resources"),
        ("eval shop -i set-labels:v0.2 --commit -- a=b", "record it for forks"),
    ),
    "replay": (
        ("replay HEAD --onto apps/lyon", "apply your last commit to another copy"),
        ("replay 1a2b3c4 --onto apps/lyon --dry-run", "preview the result"),
    ),
    "fleet discover": (
        ("fleet discover https://git.example.com/team-a/config.git", "into fleet.yaml"),
        ("fleet discover $(cat repositories.txt) --fleet shops.yaml", "many, into a file"),
    ),
    "fleet status": (
        ("fleet status", "count the forks at each version"),
        ("fleet status -v", "every package by name"),
    ),
    "fleet plan": (
        ("fleet plan", "preview the changes and collisions"),
        ("fleet plan --format json", "for scripts"),
    ),
    "bot": (
        ("bot", "report the updates of all packages"),
        ("bot --branch updates --requests release --auto-merge squash", "in a scheduled job"),
    ),
    "fleet update": (
        ("fleet update --dry-run", "which branches would be pushed"),
        ("fleet update --yes --prune", "update a large fleet and delete merged branches"),
    ),
    "fleet report": (
        ("fleet report", "into fleet-report.html and fleet-report.md"),
        ("fleet report --output july", "under another name"),
    ),
    "tree": (
        ("tree shop", "its files, and the resources in them"),
        ("tree shop --format json", "for scripts"),
    ),
    "protect": (
        ("protect --package shop Deployment/web spec.replicas", "keep your replica count"),
        ("protect --package shop Deployment web image", "as a report names it"),
        ("protect --package shop --list", "what is protected"),
    ),
    "unprotect": (
        ("unprotect --package shop Deployment/web spec.replicas", "one field"),
        ("unprotect --package shop Deployment/web", "a whole resource"),
    ),
    "config show": (
        ("config show", "in this folder"),
        ("config show shop --format json", "in a package, for scripts"),
    ),
    "config schema": (
        ("config schema >UpdatePolicy.json", "for validation in an editor"),
        ("config schema UpdateReport", "what `update --format json` prints"),
    ),
    "config validate": (
        ("config validate", "the policies that apply in this folder"),
        ("config validate apps pkgupdate.yaml", "folders, or single files"),
    ),
    "git enable": (
        ("git enable", "merge YAML by resource and field"),
        ("git enable --no-hooks", "install only the merge driver"),
    ),
    "git disable": (
        ("git disable", "Git merges by lines again"),
        ("git disable --global", "for all repositories"),
    ),
    "git mergetool": (
        ("git mergetool", "every file with conflicts"),
        ("git mergetool shop/web.yaml", "this one"),
    ),
    "git status": (
        ("git status", "check the setup"),
        ("git status --format json", "for scripts"),
    ),
    "check": (
        ("check", "everything below this folder"),
        ("check shop --format github", "as annotations in a pull request"),
    ),
    "resolve": (
        ("resolve", "after the driver or a hook stopped a merge"),
        ("resolve shop", "only what is in this folder"),
    ),
    "init": (
        ("init shop", "writes shop/Kptfile"),
        ('init shop --description "The web shop"', "with a description"),
    ),
    "merge": (
        ("merge --original a.yaml --upstream b.yaml --local c.yaml", "only report"),
        ("merge --original a --upstream b --local c --output c", "folders, into c"),
    ),
    "patch create": (
        ("patch create --original old.yaml --modified new.yaml", "as kubectl would"),
        ("patch create --original old.yaml --modified new.yaml --type json", "operations"),
    ),
    "patch apply": (
        ("patch apply web.yaml --patch patch.yaml", "comments stay"),
        ("patch apply shop --patch patch.yaml --dry-run", "which files would change?"),
    ),
    "match": (
        ("match --desired shop --live live.yaml", "what `kubectl get -o yaml` printed"),
        ("match --desired shop --live live.yaml --ignore spec.replicas", "ignore a field"),
    ),
    "fn": (
        ("fn doc", "what can be configured"),
        ("fn < list.yaml", "a ResourceList, as from `kpt fn source`"),
    ),
    "cache info": (
        ("cache info", "in the default cache"),
        ("cache info --cache-dir /srv/cache", "in a different cache"),
    ),
    "cache prune": (
        ("cache prune", "unused for 60 days"),
        ("cache prune --days 7", "unused for a week"),
    ),
    "cache clear": (
        ("cache clear", "they are fetched again when needed"),
        ("cache clear --cache-dir /srv/cache", "in a different cache"),
    ),
    "explain": (
        ("explain ref-unknown", "an error, by the name in its brackets"),
        ("explain withheld", "a term from a report"),
        ("explain edit-edit", "a rule, by the name in `update -v`"),
    ),
    "help": (
        ("help update", "the same as `update --help`"),
        ("help patch apply", "a command in a group"),
    ),
}
"""Each command's example arguments, with their purpose."""

_EVERYWHERE: Final = "Global options"
_COMMON_SHARED: Final = (
    "--on-conflict",
    "--protect",
    "--allow-dirty",
    "--render",
    "--values",
    "--verbose",
)
"""The shared options that `-h` shows."""
_RARE: Final = ("--accept-upstream", "--moved", "--install-completion", "--show-completion")
"""The options of single commands that `-h` omits."""
_LONG_PAGE: Final = 20
"""With more options than this, `--help` mentions `-h`."""
_VARIABLES: Final = {setting.name: [setting.env_variable] for setting in SETTINGS} | {
    "color": ["NO_COLOR", "FORCE_COLOR"],
    "pager": ["PKGUPDATE_PAGER", "PAGER"],
}


def usage_line(command: Any) -> list[str]:
    """Return the usage line after the command name."""
    arguments = [p for p in command.params if p.param_type_name == "argument"]
    names = ((_argument_name(p), "..." if p.nargs == -1 else "", p.required) for p in arguments)
    return ["[OPTIONS]", *(f"{n}{more}" if needed else f"[{n}]{more}" for n, more, needed in names)]


def format_parameter(parameter: Any, context: Any) -> str:
    """Format a parameter's name, such as ``-o, --output FILE`` or ``--[no-]build``.

    Typer marks types in its own way, which differs from version to version: ``<text|json>``.
    """
    if parameter.param_type_name == "argument":
        return _argument_name(parameter)
    record: str = parameter.get_help_record(context)[0]
    if twins := [flag for flag in parameter.opts if f"--no-{flag[2:]}" in parameter.secondary_opts]:
        return ", ".join(f"--[no-]{f[2:]}" if f in twins else f for f in parameter.opts)
    return re.sub(r"[<[](\w.*)[]>]$", lambda m: m[1] if "|" in m[1] else m[1].upper(), record)


def write_examples(name: str, formatter: Any) -> None:
    """Write a command's examples. A group uses those of its first commands."""
    inside = [first for other, (first, *_) in EXAMPLES.items() if other.startswith(f"{name} ")]
    if examples := EXAMPLES.get(name, inside[:2]):
        with formatter.section("Examples"):
            for words, purpose in examples:
                indent = " " * formatter.current_indent
                formatter.write(f"{indent}pkgupdate {words}\n{indent}    {purpose}\n")


def write_options(command: Any, context: Any, formatter: Any) -> None:
    """Write the arguments, then one section per option group."""
    sections: dict[str, list[tuple[str, str]]] = {"Arguments": [], "Options": []}
    command_name = context.command_path.partition(" ")[2]
    for parameter in _in_help_order(command.get_params(context)):
        if not is_in_help(command_name, parameter.opts[0], is_shared=not parameter.expose_value):
            continue
        record = parameter.get_help_record(context)
        if not record or (command.is_brief and not _is_common_option(parameter)):
            continue
        title = _EVERYWHERE if parameter.name == "help" else parameter.rich_help_panel
        name, text = without_second_values(format_parameter(parameter, context)), record[1]
        if command.is_brief:
            title, name = "", name.replace("[no-]", "")
            text = re.sub(r"(?<=\.) +[A-Z[].*", "", text)
        elif not parameter.expose_value:  # a plain option may share the name of a setting
            text += "".join(f"  [${each}]" for each in _VARIABLES.get(parameter.name, ()))
        title = "Arguments" if parameter.param_type_name == "argument" else title
        sections.setdefault(title or "Options", []).append((name, text))
    widest = formatter.width * 2 // 5
    column = max((len(n) for rows in sections.values() for n, _ in rows if len(n) <= widest))
    for title, rows in sections.items():
        if rows:
            with formatter.section(title):
                formatter.write_dl([(f"{n:{column}}", text) for n, text in rows], col_max=column)
    if command.is_brief:
        formatter.write_paragraph()
        formatter.write_text(f"`{context.command_path} --help` lists more.")
    elif sum(map(len, sections.values())) > _LONG_PAGE:  # the end is what stays on the screen
        formatter.write_paragraph()
        formatter.write_text(f"`{context.command_path} -h` lists only the common options.")


def _in_help_order(parameters: list[Any]) -> list[Any]:
    """Put a command's own options after the shared ones of their section: --max after --walk."""
    last = {p.rich_help_panel: i for i, p in enumerate(parameters) if p.rich_help_panel}

    def position(numbered: tuple[int, Any]) -> tuple[int, bool]:
        index, parameter = numbered
        return last.get(parameter.rich_help_panel, index), parameter.expose_value

    return [parameter for _, parameter in sorted(enumerate(parameters), key=position)]


def _is_common_option(parameter: Any) -> bool:
    flag = parameter.opts[0]
    return flag in _COMMON_SHARED if parameter.rich_help_panel else flag not in _RARE


def _argument_name(argument: Any) -> str:
    name: str = argument.metavar or argument.name.upper()
    return name
