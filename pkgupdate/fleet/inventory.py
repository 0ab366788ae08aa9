"""The inventory of a fleet, `fleet.yaml`: which packages there are, and how they are updated.

docs/fleet.md describes every field. A package belongs to the first group that selects it, and in
that group to the first wave that has room for it.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.errors import Location, PolicyError
from pkgupdate.limits import read_limited
from pkgupdate.settings.field_reader import FieldReader, settings_text
from pkgupdate.upstream.address import check_ref, normal_directory
from pkgupdate.upstream.remote import parse_remote

if TYPE_CHECKING:
    from pkgupdate.document import nodes
    from pkgupdate.kptfile.kptfile import UpstreamSection

INVENTORY: Final = "fleet.yaml"
API_VERSION: Final = "pkgupdate.dev/v1alpha1"
KIND: Final = "Fleet"
_MAX_WAIT: Final = 900
_UNITS: Final = {"s": 1, "m": 60, "h": 3600, "d": 86400}


def fits(glob: str, directory: str) -> bool:
    """Is it this directory? Both may be written as `/apps/shop`, `./apps/shop` or `apps/shop/`.

    A glob fits the directory of that very name, too: `discover` writes `apps/[old]` as it is.
    """
    wanted, place = normal_directory(glob), normal_directory(directory)
    return wanted == place or fnmatchcase(place, wanted)


def _place_of(url: str) -> tuple[str, str]:
    """Equal for all addresses of one repository, by whatever protocol."""
    _, host, path = parse_remote(url).key
    return host, path.lstrip("/")


class Member(NamedTuple):
    """A repository with packages. branch: empty for the default one. packages: globs; none: all."""

    url: str
    branch: str = ""
    packages: tuple[str, ...] = ()

    @property
    def name(self) -> str:
        """The address without credentials."""
        return parse_remote(self.url).public

    @property
    def key(self) -> tuple[str, str]:
        """Equal for all addresses of one repository."""
        return _place_of(self.url)

    def has(self, directory: str) -> bool:
        """Is the package in this directory one of the fleet?"""
        return not self.packages or any(fits(glob, directory) for glob in self.packages)


class Selector(NamedTuple):
    """Which packages are meant; what is empty fits every one. directory: a glob, in upstream."""

    repo: str = ""
    directory: str = ""
    labels: tuple[tuple[str, str], ...] = ()

    def fits(self, follows: UpstreamSection, labels: Mapping[str, str]) -> bool:
        """Is a package with these labels meant that follows this?"""
        return (
            (not self.repo or _place_of(self.repo) == _place_of(follows.repo))
            and (not self.directory or fits(self.directory, follows.directory))
            and all(labels.get(name) == value for name, value in self.labels)
        )

    def may_fit(self, text: str) -> bool:
        """May a package be meant whose Kptfile, with this text, cannot be read?

        It is not if the text lacks a label.
        """
        return all(word in text for label in self.labels for word in label)


def labels_in(node: nodes.Node | None) -> dict[str, str]:
    """Labels as they are written: `canary: true` is `canary: "true"`. None if it is no map."""
    from pkgupdate.document.nodes import Alias, Scalar
    from pkgupdate.document.nodes import Mapping as MappingNode

    found = {}
    for entry in node.entries if isinstance(node, MappingNode) else ():
        value = entry.value.target if isinstance(entry.value, Alias) else entry.value
        if isinstance(entry.key, Scalar) and isinstance(value, Scalar):
            found[entry.key.text] = value.text
    return found


class Wave(NamedTuple):
    """Packages that are updated before those of later waves.

    size: so many at most; with `%`, of the group. max_failures: with more of them, no later wave
    begins. pause: seconds from the landing of the last package to the next wave; None: it waits for
    no landing.
    """

    select: Selector = Selector()
    size: str = "100%"
    max_failures: int = 0
    pause: float | None = None

    def room(self, group_size: int) -> int:
        """How many packages it has at most, of a group of this size."""
        number = int(self.size.removesuffix("%"))
        return -(-group_size * number // 100) if self.size.endswith("%") else number


class HandIn(NamedTuple):
    """How a branch that was pushed gets to those who review it.

    push_options: for the server, with names in braces filled in. for_review: push to `refs/for/…`
    instead of a branch. command: is run for each branch, its words filled in likewise.
    """

    push_options: tuple[str, ...] = ()
    for_review: bool = False
    command: tuple[str, ...] = ()
    update_command: tuple[str, ...] = ()
    interval: int = 0
    max_wait: int = _MAX_WAIT


def _gh_edit_command(create: Sequence[str]) -> tuple[str, ...]:
    """Derive `gh pr edit` from a `gh pr create` command that sets a body."""
    words = iter(create[3:])
    kept: dict[str, str] = {}
    for word in words:
        flag, equals, value = word.partition("=")
        if flag in ("--repo", "-R", "--title", "-t", "--body", "-b"):
            kept[flag] = value if equals else next(words, "")
    edit = (create[0], "pr", "edit", "{branch}", *(w for pair in kept.items() for w in pair))
    return edit if kept.keys() & {"--body", "-b"} else ()


class Group(NamedTuple):
    """Packages that are updated alike.

    target: a ref or version constraint; empty for the newest of what the Kptfile follows. policy:
    the text of a policy file, which counts below those in the repositories.
    """

    name: str = "all"
    select: Selector = Selector()
    target: str = ""
    policy: str = ""
    waves: tuple[Wave, ...] = ()
    hand_in: HandIn = HandIn()


@dataclass(frozen=True, slots=True)
class Fleet:
    """What the inventory says. Packages that no group selects are not updated."""

    members: Sequence[Member]
    groups: Sequence[Group] = (Group(),)


def read_fleet(path: Path) -> Fleet:
    """Read an inventory. Raises PolicyError and DocumentError, with the line."""
    from pkgupdate.document.document import Document

    try:
        with path.open("rb") as file:
            text = settings_text(read_limited(file, str(path)), str(path))
    except (OSError, PolicyError) as error:
        raise PolicyError(
            "fleet-unreadable",
            "the inventory of the fleet cannot be read",
            where=Location(str(path)),
            why=error if isinstance(error, OSError) else error.why,
            hint="make one: pkgupdate fleet discover URL…, or name another one with --fleet",
        ) from error
    return _Reader(path, Document(text, name=str(path))).fleet()


class _Reader(FieldReader):
    """Reads one inventory."""

    def fleet(self) -> Fleet:
        from pkgupdate.document.nodes import Mapping as MappingNode

        root = self.document.root
        if not isinstance(root, MappingNode):
            raise self.error("policy-shape", "an inventory holds fields: repositories, groups")
        self.check_header(root, str(self.path), API_VERSION, KIND)
        found = self.nodes_of(root, ("apiVersion", "kind", "metadata", "repositories", "groups"))
        if "repositories" not in found:
            raise self.error("policy-shape", "an inventory needs repositories", root)
        members = tuple(map(self._member, self.items(found["repositories"])))
        if "groups" not in found:
            return Fleet(members)
        return Fleet(members, tuple(map(self._group, self.items(found["groups"]))))

    def _member(self, node: nodes.Node) -> Member:
        found = self.nodes_of(node, ("url", "branch", "packages"))
        url = self._text(found, "url")
        if not url:
            raise self.error("policy-shape", "a repository needs a url", node)
        with self.located(found["url"]):
            parse_remote(url)
        branch = self._text(found, "branch")
        with self.located(node):
            check_ref(branch)
        packages = self._texts(found, "packages")
        with self.located(found.get("packages", node)):
            for glob in packages:
                normal_directory(glob)
        return Member(url, branch, packages)

    def _group(self, node: nodes.Node) -> Group:
        known = ("name", "select", "target", "policy", "waves", "handIn")
        found = self.nodes_of(node, known)
        target = self._text(found, "target").removeprefix("@")
        with self.located(found.get("target", node)):
            check_ref(target)
        waves = self.items(found["waves"]) if "waves" in found else ()
        return Group(
            self._text(found, "name") or "all",
            self._select(found),
            target,
            self._policy(found),
            tuple(map(self._wave, waves)),
            self._hand_in(found["handIn"]) if "handIn" in found else HandIn(),
        )

    def _policy(self, found: Mapping[str, nodes.Node]) -> str:
        """The text of the policy file that is named, which is read once to see that it is sound."""
        from pkgupdate.settings.policy_file import read_policy

        name = self._text(found, "policy")
        if not name:
            return ""
        path = self.path.parent / name
        if read_policy(path) is None:
            raise self.error("policy-shape", f"there is no file {path}", found["policy"])
        return settings_text(path.read_bytes(), str(path))

    def _select(self, found: Mapping[str, nodes.Node]) -> Selector:
        if "select" not in found:
            return Selector()
        node = found["select"]
        fields = self.nodes_of(node, ("repo", "directory", "labels"))
        labels = labels_in(fields.get("labels"))
        if "labels" in fields and not labels:
            raise self.error("policy-shape", "labels are fields: `tier: web`", fields["labels"])
        repo, directory = self._text(fields, "repo"), self._text(fields, "directory")
        with self.located(node):
            normal_directory(directory)
            if repo:
                parse_remote(repo)
        return Selector(repo, directory, tuple(labels.items()))

    def _wave(self, node: nodes.Node) -> Wave:
        found = self.nodes_of(node, ("select", "size", "maxFailures", "pause"))
        size = self._matching(found, "size", r"[1-9]\d*%?", "a number, or a part as 10%") or "100%"
        most = self._matching(found, "maxFailures", r"\d+", "a number")
        return Wave(
            self._select(found),
            size,
            int(most or 0),
            self._seconds(found, "pause"),
        )

    def _hand_in(self, node: nodes.Node) -> HandIn:
        with_command = ("updateCommand", "interval", "maxWait")
        found = self.nodes_of(node, ("pushOptions", "refsFor", "command", *with_command))
        review = self._matching(found, "refsFor", "true|false", "true or false") == "true"
        if review and "command" in found:
            raise self.error("policy-shape", "command needs a branch, and refsFor makes none", node)
        command, update = self._command(found, "command"), self._command(found, "updateCommand")
        for key in with_command:
            if key in found and not command:
                raise self.error("policy-shape", f"{key} requires command", found[key])
        is_gh = command[1:3] == ("pr", "create") and Path(command[0]).name == "gh"
        interval, max_wait = self._seconds(found, "interval"), self._seconds(found, "maxWait")
        return HandIn(
            self._texts(found, "pushOptions"),
            review,
            command,
            _gh_edit_command(command) if is_gh and "updateCommand" not in found else update,
            int(is_gh) if interval is None else interval,  # GitHub asks for a second between writes
            _MAX_WAIT if max_wait is None else max_wait,
        )

    def _command(self, found: Mapping[str, nodes.Node], key: str) -> tuple[str, ...]:
        import shlex

        try:
            return tuple(shlex.split(self._text(found, key)))
        except ValueError as error:
            raise self.error("policy-shape", f"cannot parse {key}: {error}", found[key]) from error

    def _seconds(self, found: Mapping[str, nodes.Node], key: str) -> int | None:
        text = self._matching(found, key, r"\d{1,9}[smhd]?", "a duration such as 30m, 24h or 2d")
        return int(text.rstrip("smhd")) * _UNITS.get(text[-1], 1) if text else None

    def _matching(
        self, found: Mapping[str, nodes.Node], key: str, pattern: str, wanted: str
    ) -> str:
        text = self._text(found, key)
        if text and not re.fullmatch(pattern, text):
            raise self.error("policy-shape", f"{key} is {wanted}, not {text!r}", found[key])
        return text

    def _text(self, found: Mapping[str, nodes.Node], key: str) -> str:
        """A scalar as it is written; empty if it is missing."""
        from pkgupdate.document.nodes import Scalar

        node = found.get(key)
        if node is None:
            return ""
        if not isinstance(node, Scalar):
            raise self.error("policy-shape", f"{key} is a text", node)
        return node.text

    def _texts(self, found: Mapping[str, nodes.Node], key: str) -> tuple[str, ...]:
        return tuple(str(self.plain(n)) for n in self.items(found[key])) if key in found else ()
