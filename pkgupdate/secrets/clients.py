"""Find the passwords that programs take by position or after a flag, as in `redis-cli -a SECRET`.

The flag means something else to most programs, so `profiles/credentials.toml` lists it by program.

    >>> sorted(password_positions(["redis-cli", "-p", "6379", "-a", "Blue-Kettle"]))
    [4]
    >>> sorted(password_positions(["sshpass", "-e", "ssh", "-p", "22"]))
    []
    >>> sorted(password_positions(["rabbitmqctl", "add_user", "shop", "Blue-Kettle"]))
    [3]
"""

import re
from collections.abc import Iterator, Sequence
from functools import cache
from typing import Final, NamedTuple

from pkgupdate.profiles import rows
from pkgupdate.util.regex import regex

_FILTER: Final = r"\|(?=[^\n{}]{0,200}+\}\})"
"""The pipe in `{{ .Values.host | lower }}` does not end a command."""
_EARLIER_ARGUMENTS: Final = (
    rf"""(?=\s)(?:[^\n|;&'"\\]|{_FILTER}|\\\r?\n|\\.|'[^'\n]{{0,500}}'|"[^"\n]{{0,500}}")"""
    r"""{0,300}?(?<=\s)['"]?"""
)
"""What a shell command has between its program and one of its arguments."""
_SPACE: Final = r"(?:[ \t]|\\\r?\n){1,99}+"
_EARLIER_OPTIONS: Final = rf"{_SPACE}(?:-\S{{1,99}}{_SPACE}){{0,9}}?"
"""The same for a program that runs the rest of its arguments as another command."""
_USER: Final = r"""['"]?[^\s:'"]{1,99}:"""
_NO_PASSWORD: Final = r"""['"]?(?:[$<{(`]|\d+:\d|-)|[|;&>\\]"""
"""A variable, a template, a published port, the next flag or the end of the command."""
_PASSWORD: Final = rf"""(?!{_NO_PASSWORD})(\\?'[^'\n]+'|\\?"[^"\n]+"|[^\s'"]+)"""
_NO_PASSWORD_BY_POSITION: Final = r"""['"]?(?:[-$<{`|;&>\\]|\(hidden)"""
"""The same where no port can stand."""
_PASSWORD_BY_POSITION: Final = (
    rf"""(?!{_NO_PASSWORD_BY_POSITION})('[^'\n]+'|"[^"\n]+"|[^\s'";]*[^\s'";)])"""
)
_PART_OF_ARGUMENT: Final = r"(?>\{\{[^\n{}]{0,200}\}\}|\S)"
"""The spaces in a template expression do not end an argument."""
_END_OF_ITEM: Final = r"""['"]?[ \t\r]*(?:[,#\]]|(?m:$))"""
_MOST_WORDS: Final = 16
"""From a program to a password that it takes by position."""


class _Client(NamedTuple):
    """flags: a pattern for those that the password follows. joined: one for `-pSECRET`.

    arguments: one for all that precede a password without a flag.
    """

    keywords: tuple[str, ...]
    name: str
    flags: str
    joined: str
    arguments: str
    wraps: bool
    has_user: bool

    def may_be_in(self, text: str) -> bool:
        """Check cheaply whether a text, or a part of it, may name the program."""
        return any(keyword in text for keyword in self.keywords)

    def is_in(self, text: str) -> bool:
        """Return whether a text names the program."""
        return self.may_be_in(text) and re.search(self.name, text) is not None

    def is_flag(self, word: str) -> bool:
        """Return whether a password follows this argument."""
        return bool(self.flags and re.fullmatch(self.flags, word))

    def is_password(self, flag: str, word: str) -> bool:
        """Return whether the argument after a flag is, or has, a literal password."""
        password = word.partition(":")[2] if self.has_user else word
        return self.is_flag(flag) and _may_be_password(password)

    def takes_by_position(self, earlier: Sequence[str], word: str, *, may_lack_name: bool) -> bool:
        """Return whether a word is a literal password because of the words before it.

        may_lack_name: they may be the `args` of a container, without its `command`.
        """
        if not (self.arguments and word) or re.match(_NO_PASSWORD_BY_POSITION, word):
            return False
        start = rf"(?:{self.name} |\A)" if may_lack_name else f"{self.name} "
        # A template expression has spaces, but is one argument.
        command = " ".join("_".join(part.split()) or "_" for part in earlier)
        return re.search(rf"{start}{self.arguments}\Z", f"{command} ") is not None

    def has_joined_password(self, arguments: str) -> bool:
        """Return whether some arguments have a password as in `-pSECRET`."""
        return bool(self.joined and re.search(rf"""(?<![^\s'"\[,]){self.joined}""", arguments))


@cache
def _clients() -> list[_Client]:
    return [
        _Client(
            tuple(row["keywords"]),
            row["name"],
            "|".join(row.get("flags", ())),
            row.get("joined", ""),
            row.get("arguments", ""),
            row.get("wraps", False),
            row.get("has_user", False),
        )
        for row in rows("credentials", "client")
    ]


def command_patterns() -> Iterator[tuple[Sequence[str], re.Pattern[str]]]:
    """Yield the keywords and the pattern of each form of a shell command with a password."""
    for client in _clients():
        start = client.name + (_EARLIER_OPTIONS if client.wraps else _EARLIER_ARGUMENTS)
        if client.arguments:
            arguments = client.arguments.replace(r"\S", _PART_OF_ARGUMENT)
            yield client.keywords, regex(f"{client.name} {arguments}{_PASSWORD_BY_POSITION}")
        if client.joined:
            yield client.keywords, regex(start + client.joined)
        if client.flags:
            flag = rf"""(?:{client.flags})['"]?{_SPACE}"""
            user = _USER if client.has_user else ""
            yield client.keywords, regex(start + flag + user + _PASSWORD)


def names_client(text: str) -> bool:
    """Return whether a text has one of the programs."""
    return any(client.is_in(text) for client in _clients())


def password_positions(words: Sequence[str]) -> set[int]:
    """Return which words of a command are passwords, or have one joined to their flag."""
    command = " ".join(words)
    clients = [client for client in _clients() if client.may_be_in(command)]
    if not clients:
        return set()
    positions = set()
    running: set[_Client] = set()
    for position, word in enumerate(words):
        earlier = words[max(0, position - _MOST_WORDS) : position]
        if any(client.takes_by_position(earlier, word, may_lack_name=False) for client in running):
            positions.add(position)
        elif word.startswith("-"):
            if any(client.has_joined_password(word) for client in running):
                positions.add(position)
        elif any(client.is_flag(words[position - 1]) for client in running):
            if any(client.is_password(words[position - 1], word) for client in running):
                positions.add(position)
        else:  # the further flags belong to the command that a wrapper runs
            running = {client for client in running if not client.wraps}
        if position not in positions:
            running.update(client for client in clients if client.is_in(word))
    return positions


def may_have_client_password(text: str) -> bool:
    """Check cheaply whether YAML or JSON text may have a list with such a password."""
    for client in _clients():
        if client.is_in(text):
            item = client.name if client.arguments else rf"""[\s'"\[,](?:{client.flags})"""
            has_item = (client.arguments or client.flags) and re.search(item + _END_OF_ITEM, text)
            if has_item or client.has_joined_password(text):
                return True
    return False


class UnparsedCommands:
    """The programs that a template names anywhere, since its `args` may precede its `command`."""

    def __init__(self, text: str) -> None:
        self._clients = [client for client in _clients() if client.is_in(text)]

    def has_password(self, earlier: Sequence[str], value: str) -> bool:
        """Return whether a list item, or a flow list, has a password. earlier: the items before."""
        if not self._clients:
            return False
        if value.startswith("["):
            return self._is_in_flow_list(value)
        words, item = [*map(_bare_item, earlier[-_MOST_WORDS:])], _bare_item(value)
        # The branches of a condition may give one argument as an expression and as a literal.
        while words and words[-1].startswith(("{{", "{%")):
            if self._is_password(words, item):
                return True
            words.pop()
        return self._is_password(words, item)

    def _is_in_flow_list(self, value: str) -> bool:
        # An item may be a whole script, with quotes of its own.
        words = re.sub(r"""['"]?[ ]{0,9}[,\]]""", " ", value)
        if any(client.has_joined_password(words) for client in self._clients):
            return True
        flow = value.partition(" #")[0].strip("[] ")
        items = [*map(_bare_item, flow.split(","))]
        return any(
            self._is_password(items[max(0, position - _MOST_WORDS) : position], item)
            for position, item in enumerate(items)
        )

    def _is_password(self, earlier: Sequence[str], item: str) -> bool:
        if item.startswith("-"):
            return any(client.has_joined_password(item) for client in self._clients)
        if any(c.takes_by_position(earlier, item, may_lack_name=True) for c in self._clients):
            return True
        previous = earlier[-1] if earlier else ""
        follows_flag = any(client.is_password(previous, item) for client in self._clients)
        # It is not known whose flag that is, and `-p` usually gives a port.
        is_port = item.isdecimal() and len(item) <= len("65535")
        return follows_flag and not is_port


def _bare_item(text: str) -> str:
    """Remove a comment and the quotes."""
    return text.partition(" #")[0].strip().strip("'\"")


def _may_be_password(word: str) -> bool:
    return bool(word) and not re.match(_NO_PASSWORD, word)
