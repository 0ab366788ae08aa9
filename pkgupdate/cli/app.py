"""The command tree, built from the registry; a command's module is imported when it is used."""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator
from functools import cache
from importlib import import_module
from typing import Annotated, Any

import typer
from typer.core import TyperCommand, TyperGroup

from pkgupdate import __version__
from pkgupdate.cli import console
from pkgupdate.cli.exit_codes import Interrupted
from pkgupdate.cli.registry import COMMANDS, GROUPS, SECTIONS
from pkgupdate.cli.typer_shortcut import skip_validation

_ABOUT = "Update forked Kubernetes configuration packages and keep your own changes."
_CONTEXT = {"help_option_names": ["-h", "--help"]}

_WITHOUT_VALUE = {"update": ("--walk", "--render"), "plan": ("--render",)}
"""Options that mean `true` where no value is given, by their commands."""


def application() -> Any:
    """The root command; its `main(args=…)` runs the program."""
    console.reset()
    command = _group("", _ABOUT)
    command.shared = ("common",)
    return command


class _WithShared:
    """A command or a group of them that takes groups of the shared options.

    Those are made when they are looked at, which takes longer than most commands: where no word is
    an option, they are left out.
    """

    params: list[Any]
    shared: tuple[str, ...] = ()
    _has_shared = False
    _can_do_without = False

    def parse_args(self, ctx: Any, args: list[str]) -> Any:
        """Read the words."""
        own = args[:1] if isinstance(self, TyperGroup) else args  # the rest is for its commands
        self._can_do_without = not any(word.startswith("-") for word in own)
        try:
            return super().parse_args(ctx, args)  # type: ignore[misc]
        finally:
            self._can_do_without = False

    def get_params(self, ctx: Any) -> Any:
        """All parameters, the one for help too; each is read only where that is needed."""
        if not (self._has_shared or self._can_do_without):
            self._has_shared = True
            for group in self.shared:
                self.params.extend(_shared(group))
        return [skip_validation(parameter) for parameter in super().get_params(ctx)]  # type: ignore[misc]


class Command(_WithShared, TyperCommand):
    """A command of the registry."""

    def parse_args(self, ctx: Any, args: list[str]) -> Any:
        """Read the words; an option that can do without a value gets its first one."""
        end = args.index("--") if "--" in args else len(args)
        words = [
            f"{word}=true" if word in _WITHOUT_VALUE.get(ctx.info_name, ()) else word
            for word in args[:end]
        ]
        return super().parse_args(ctx, words + args[end:])

    def invoke(self, ctx: Any) -> Any:
        """Run the command. Raises Interrupted."""
        try:
            return super().invoke(ctx)
        except KeyboardInterrupt as error:
            raise Interrupted(*error.args) from error

    def collect_usage_pieces(self, ctx: Any) -> list[str]:
        """What stands in the line of the usage after the name."""
        from pkgupdate.cli.help_page import usage

        return usage(self)

    def format_options(self, ctx: Any, formatter: Any) -> None:
        """Examples, arguments and options."""
        from pkgupdate.cli.help_page import write_examples, write_options

        write_examples(ctx.command_path.partition(" ")[2], formatter)
        write_options(self, ctx, formatter)


class LazyGroup(_WithShared, TyperGroup):
    """A group whose commands are those of the registry under `prefix`."""

    prefix = ""

    def list_commands(self, ctx: Any) -> list[str]:
        """The names right below this group, in the order of the registry."""
        inside = [n.removeprefix(self.prefix) for n in COMMANDS if n.startswith(self.prefix)]
        firsts = {name: name.partition(" ")[0] for name in inside}
        names = (name if first in inside else first for name, first in firsts.items())
        return list(dict.fromkeys(names))

    def get_command(self, ctx: Any, cmd_name: str) -> Any:
        """Import the command, or make the group, of that name; None if there is none."""
        name = self.prefix + cmd_name
        if name not in GROUPS and name not in COMMANDS:
            return None
        command = _group(name + " ", GROUPS[name]) if name in GROUPS else _command(name)
        command.hidden = not self.prefix and not any(name in names for names in SECTIONS.values())
        return command

    def resolve_command(self, ctx: Any, args: list[str]) -> Any:
        """Find the command that is named first. Raises UsageError `usage`."""
        names = self.list_commands(ctx)
        if " ".join(args[:2]) in names:
            args = [" ".join(args[:2]), *args[2:]]
        if args[0] not in names and not ctx.resilient_parsing:
            from pkgupdate.errors import UsageError
            from pkgupdate.settings.table import near_match

            hint = near_match(args[0], tuple(names)) or f"see `{ctx.command_path} --help`"
            raise UsageError("usage", f"No such command {args[0]!r}", hint=hint)
        return super().resolve_command(ctx, args)

    def format_options(self, ctx: Any, formatter: Any) -> None:
        """The commands by subject, from the registry alone: none is imported. Then the options."""
        from pkgupdate.cli.help_page import write_examples, write_options

        write_examples(self.prefix.strip(), formatter)
        helps = GROUPS | {name: entry.help for name, entry in COMMANDS.items()}
        sections = {"Commands": self.list_commands(ctx)} if self.prefix else SECTIONS
        widest = max(len(name) for names in sections.values() for name in names)
        for title, names in sections.items():
            with formatter.section(title):
                formatter.write_dl([(f"{n:{widest}}", helps[self.prefix + n]) for n in names])
        write_options(self, ctx, formatter)


@cache
def _group(prefix: str, help_text: str) -> Any:
    """A group of commands; the root one (no prefix) has `--version` and completion."""
    group_class = type("Group", (LazyGroup,), {"prefix": prefix})
    app = typer.Typer(
        cls=group_class,
        help=help_text,
        invoke_without_command=True,
        rich_markup_mode=None,
        add_completion=not prefix,
        context_settings=_CONTEXT,
    )
    app.callback()(_root if not prefix else _only_help)
    return typer.main.get_command(app)


def _print_version(wanted: bool) -> None:
    if wanted:
        typer.echo(f"pkgupdate {__version__}")
        raise typer.Exit


def _root(
    context: typer.Context,
    version: Annotated[
        bool,
        typer.Option(
            "--version", "-V", help="Print the version.", callback=_print_version, is_eager=True
        ),
    ] = False,
) -> None:
    _only_help(context)


def _only_help(context: typer.Context) -> None:
    """Without a command: the help, as a usage error."""
    if context.invoked_subcommand is None:
        typer.echo(context.get_help(), file=sys.stderr)
        raise typer.Exit(2)


def _command(name: str) -> Any:
    """Build a command from its function, with the options that it shares with others."""
    entry = COMMANDS[name]
    command = _built(_load(entry.target), name.split(" ")[-1])
    command.shared = (*entry.options, "common")
    return command


def _shared(group: str) -> Iterator[Any]:
    """The options of a group in `options.py`, whose docstring is their title in the help."""
    module = "source_options" if group == "source" else "options"
    function = _load(f"pkgupdate.cli.{module}:{group}_options")
    for parameter in _built(function, group).params:
        if not parameter.expose_value:
            parameter.rich_help_panel = (function.__doc__ or "").rstrip(".")
            yield parameter


def _load(target: str) -> Callable[..., None]:
    module, _, function = target.partition(":")
    loaded: Callable[..., None] = getattr(import_module(module), function)
    return loaded


@cache
def _built(function: Callable[..., None], name: str) -> Any:
    app = typer.Typer(rich_markup_mode=None, add_completion=False, context_settings=_CONTEXT)
    app.command(name, cls=Command)(function)
    command = typer.main.get_command(app)
    options = {flag: parameter for parameter in command.params for flag in parameter.opts}
    if "--format" in options and "-o" not in options:  # as in kubectl
        options["--format"].opts.append("-o")
    return command
