"""Read a fleet's inventory, `fleet.yaml`. See docs/fleet.md for its fields."""

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.bot.hosts.host import merge_method
from pkgupdate.bot.hosts.rate_limit import MAX_WAIT
from pkgupdate.errors import Location, PolicyError
from pkgupdate.settings.field_reader import FieldReader, settings_text
from pkgupdate.upstream.address import check_ref, normalize_directory
from pkgupdate.upstream.hosts import HOSTS
from pkgupdate.upstream.remote import parse_remote
from pkgupdate.util.durations import duration_seconds, release_age_seconds
from pkgupdate.util.limits import read_limited

if TYPE_CHECKING:
    from pkgupdate.document import nodes
    from pkgupdate.kptfile.kptfile import UpstreamSection

API_VERSION: Final = "pkgupdate.dev/v1alpha1"
KIND: Final = "Fleet"


def matches_directory(glob: str, directory: str) -> bool:
    """Match a directory against a glob, ignoring a leading `/` or `./` and a trailing `/`.

    A literal match also counts, because `discover` writes `apps/[old]` without escaping.
    """
    wanted, place = normalize_directory(glob), normalize_directory(directory)
    return wanted == place or fnmatchcase(place, wanted)


def _repository_key(url: str) -> tuple[str, str]:
    """Return the host and path of a URL, which are the same for every protocol."""
    _, host, path = parse_remote(url).key
    return host, path.lstrip("/")


class Member(NamedTuple):
    """A repository. An empty `branch` means the default, and no `packages` globs mean all."""

    url: str
    branch: str = ""
    packages: tuple[str, ...] = ()

    @property
    def name(self) -> str:
        """The address without credentials."""
        return parse_remote(self.url).public_url

    @property
    def key(self) -> tuple[str, str]:
        """Identifies the repository regardless of protocol."""
        return _repository_key(self.url)

    def includes_package(self, directory: str) -> bool:
        """Return whether the package in a directory belongs to the fleet."""
        return not self.packages or any(
            matches_directory(glob, directory) for glob in self.packages
        )


class Selector(NamedTuple):
    """Selects packages by upstream and labels. `directory` is a glob. Empty fields match all."""

    repo: str = ""
    directory: str = ""
    labels: tuple[tuple[str, str], ...] = ()

    def matches(self, follows: UpstreamSection, labels: Mapping[str, str]) -> bool:
        """Return whether a package with this upstream and these labels is selected."""
        return (
            (not self.repo or _repository_key(self.repo) == _repository_key(follows.repo))
            and (not self.directory or matches_directory(self.directory, follows.directory))
            and all(labels.get(name) == value for name, value in self.labels)
        )

    def may_match(self, text: str) -> bool:
        """Guess whether an unreadable Kptfile is selected: its text must contain every label."""
        return all(word in text for label in self.labels for word in label)


def labels_as_strings(node: nodes.Node | None) -> dict[str, str]:
    """Return labels as strings, so that `true` equals `"true"`; empty for anything but a map."""
    from pkgupdate.document.nodes import Alias, Scalar
    from pkgupdate.document.nodes import Mapping as MappingNode

    if not isinstance(node, MappingNode):
        return {}
    found = {}
    for entry in node.entries:
        value = entry.value.target if isinstance(entry.value, Alias) else entry.value
        if isinstance(entry.key, Scalar) and isinstance(value, Scalar):
            found[entry.key.text] = value.text
    return found


class Wave(NamedTuple):
    """Packages that are updated before those of later waves.

    size: a maximum number, or a percentage of the group.
    max_failures: more failures than this block later waves.
    pause: seconds from the last merge to the next wave; None does not wait for merges.
    """

    select: Selector = Selector()
    size: str = "100%"
    max_failures: int = 0
    pause: float | None = None

    def max_packages(self, group_size: int) -> int:
        """Return the wave's maximum size in a group of this size."""
        number = int(self.size.removesuffix("%"))
        return -(-group_size * number // 100) if self.size.endswith("%") else number


class HandIn(NamedTuple):
    """How updates are submitted for review. Options and commands may contain placeholders.

    for_review: push to `refs/for/` instead of a branch.
    command, update_command: open a pull request, and refresh its description.
    interval: the minimum seconds between two commands for one host.
    max_wait: the maximum seconds to wait out a rate limit.
    host, api_url: the kind of host that pkgupdate calls itself, and its API if not the default.
    merge_method: how that host merges clean updates; empty for no auto-merge.
    """

    push_options: tuple[str, ...] = ()
    for_review: bool = False
    command: tuple[str, ...] = ()
    update_command: tuple[str, ...] = ()
    interval: int = 0
    max_wait: int = MAX_WAIT
    host: str = ""
    api_url: str = ""
    merge_method: str = ""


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


class PackageGroup(NamedTuple):
    """Packages that share update settings.

    target: a ref or version constraint; empty for the newest version.
    policy: the text of a policy file, which policies in the repositories override.
    minimum_release_age: in seconds.
    """

    name: str = "all"
    select: Selector = Selector()
    target: str = ""
    policy: str = ""
    waves: tuple[Wave, ...] = ()
    hand_in: HandIn = HandIn()
    minimum_release_age: int = 0


@dataclass(frozen=True, slots=True)
class Fleet:
    """An inventory. Packages that no group selects are not updated."""

    members: Sequence[Member]
    groups: Sequence[PackageGroup] = (PackageGroup(),)


def read_fleet(path: Path) -> Fleet:
    """Read an inventory. Raises PolicyError and DocumentError, with the line."""
    from pkgupdate.document.document import Document

    try:
        with path.open("rb") as file:
            text = settings_text(read_limited(file, str(path)), str(path))
    except (OSError, PolicyError) as error:
        raise PolicyError(
            "fleet-unreadable",
            "cannot read the fleet inventory",
            where=Location(str(path)),
            why=error if isinstance(error, OSError) else error.why,
            hint="create it with `pkgupdate fleet discover URL`, or give its path with --fleet",
        ) from error
    return _InventoryReader(path, Document(text, name=str(path))).read_fleet()


class _InventoryReader(FieldReader):
    """Reads one inventory."""

    def read_fleet(self) -> Fleet:
        from pkgupdate.document.nodes import Mapping as MappingNode

        root = self.document.root
        if not isinstance(root, MappingNode):
            raise self.error("policy-shape", "an inventory must be a map with `repositories`")
        self.check_header(root, str(self.path), API_VERSION, KIND)
        found = self.field_nodes(root, ("apiVersion", "kind", "metadata", "repositories", "groups"))
        if "repositories" not in found:
            raise self.error("policy-shape", "an inventory needs repositories", root)
        members = tuple(map(self._read_member, self.list_items(found["repositories"])))
        if "groups" not in found:
            return Fleet(members)
        return Fleet(members, tuple(map(self._read_group, self.list_items(found["groups"]))))

    def _read_member(self, node: nodes.Node) -> Member:
        found = self.field_nodes(node, ("url", "branch", "packages"))
        url = self._read_string(found, "url")
        if not url:
            raise self.error("policy-shape", "a repository needs a url", node)
        with self.locate_errors(found["url"]):
            parse_remote(url)
        branch = self._read_string(found, "branch")
        with self.locate_errors(node):
            check_ref(branch)
        packages = self._read_strings(found, "packages")
        with self.locate_errors(found.get("packages", node)):
            for glob in packages:
                normalize_directory(glob)
        return Member(url, branch, packages)

    def _read_group(self, node: nodes.Node) -> PackageGroup:
        known = ("name", "select", "target", "policy", "waves", "handIn", "minimumReleaseAge")
        found = self.field_nodes(node, known)
        target = self._read_string(found, "target").removeprefix("@")
        with self.locate_errors(found.get("target", node)):
            check_ref(target)
        waves = self.list_items(found["waves"]) if "waves" in found else ()
        return PackageGroup(
            self._read_string(found, "name") or "all",
            self._read_selector(found),
            target,
            self._read_policy(found),
            tuple(map(self._read_wave, waves)),
            self._read_submit_settings(found["handIn"]) if "handIn" in found else HandIn(),
            self._read_duration(found, "minimumReleaseAge", release_age_seconds) or 0,
        )

    def _read_policy(self, found: Mapping[str, nodes.Node]) -> str:
        """Validate the group's policy file and return its text."""
        from pkgupdate.settings.policy_file import read_policy

        name = self._read_string(found, "policy")
        if not name:
            return ""
        path = self.path.parent / name
        policy = read_policy(path)
        if policy is None:
            raise self.error("policy-shape", f"there is no file {path}", found["policy"])
        if policy.follows:
            what = "a group's policy cannot set `follows`, since it is in none of the repositories"
            hint = "set it in each repository, or give the group `waves`"
            raise PolicyError("bad-follows", what, where=policy.follows[0].where, hint=hint)
        return settings_text(path.read_bytes(), str(path))

    def _read_selector(self, found: Mapping[str, nodes.Node]) -> Selector:
        if "select" not in found:
            return Selector()
        node = found["select"]
        fields = self.field_nodes(node, ("repo", "directory", "labels"))
        labels = labels_as_strings(fields.get("labels"))
        if "labels" in fields and not labels:
            raise self.error("policy-shape", "labels must be a map: `tier: web`", fields["labels"])
        repo, directory = self._read_string(fields, "repo"), self._read_string(fields, "directory")
        with self.locate_errors(node):
            normalize_directory(directory)
            if repo:
                parse_remote(repo)
        return Selector(repo, directory, tuple(labels.items()))

    def _read_wave(self, node: nodes.Node) -> Wave:
        found = self.field_nodes(node, ("select", "size", "maxFailures", "pause"))
        size = (
            self._read_string_matching(found, "size", r"[1-9]\d*%?", "a number or a percentage")
            or "100%"
        )
        failures = self._read_string_matching(found, "maxFailures", r"\d+", "a number")
        return Wave(
            self._read_selector(found),
            size,
            int(failures or 0),
            self._read_duration(found, "pause"),
        )

    def _read_submit_settings(self, node: nodes.Node) -> HandIn:
        with_command = ("updateCommand", "interval", "maxWait")
        with_host = ("autoMerge", "apiUrl")
        known = ("pushOptions", "refsFor", "command", *with_command, "host", *with_host)
        found = self.field_nodes(node, known)
        if "host" in found:
            return self._read_host_settings(found)
        for key in with_host:
            if key in found:
                raise self.error("policy-shape", f"{key} requires host", found[key])
        review = (
            self._read_string_matching(found, "refsFor", "true|false", "true or false") == "true"
        )
        if review and "command" in found:
            raise self.error("policy-shape", "command needs a branch, and refsFor makes none", node)
        command, update = (
            self._read_command(found, "command"),
            self._read_command(found, "updateCommand"),
        )
        for key in with_command:
            if key in found and not command:
                raise self.error("policy-shape", f"{key} requires command", found[key])
        is_gh = command[1:3] == ("pr", "create") and Path(command[0]).name == "gh"
        interval, max_wait = (
            self._read_duration(found, "interval"),
            self._read_duration(found, "maxWait"),
        )
        return HandIn(
            self._read_strings(found, "pushOptions"),
            review,
            command,
            _gh_edit_command(command) if is_gh and "updateCommand" not in found else update,
            int(is_gh) if interval is None else interval,  # GitHub asks for a second between writes
            MAX_WAIT if max_wait is None else max_wait,
        )

    def _read_host_settings(self, found: Mapping[str, nodes.Node]) -> HandIn:
        for key in ("pushOptions", "refsFor", "command", "updateCommand"):
            if key in found:
                raise self.error("policy-shape", f"{key} cannot be used with host", found[key])
        host = self._read_string(found, "host")
        if host not in HOSTS:
            wanted = ", ".join(HOSTS)
            raise self.error("policy-shape", f"host must be one of {wanted}", found["host"])
        try:
            method = merge_method(self._read_string(found, "autoMerge"))
        except ValueError as error:
            raise self.error("policy-shape", f"autoMerge: {error}", found["autoMerge"]) from error
        interval = self._read_duration(found, "interval")
        max_wait = self._read_duration(found, "maxWait")
        api_url = self._read_string_matching(found, "apiUrl", r"https?://\S+", "an HTTP(S) URL")
        return HandIn(
            interval=HOSTS[host].api.interval if interval is None else interval,
            max_wait=MAX_WAIT if max_wait is None else max_wait,
            host=host,
            api_url=api_url.rstrip("/"),
            merge_method=method,
        )

    def _read_command(self, found: Mapping[str, nodes.Node], key: str) -> tuple[str, ...]:
        import shlex

        try:
            return tuple(shlex.split(self._read_string(found, key)))
        except ValueError as error:
            raise self.error("policy-shape", f"cannot parse {key}: {error}", found[key]) from error

    def _read_duration(
        self,
        found: Mapping[str, nodes.Node],
        key: str,
        parse: Callable[[str], int] = duration_seconds,
    ) -> int | None:
        text = self._read_string(found, key)
        try:
            return parse(text) if text else None
        except ValueError as wanted:
            message = f"{key} must be {wanted}, not {text!r}"
            raise self.error("policy-shape", message, found[key]) from wanted

    def _read_string_matching(
        self, found: Mapping[str, nodes.Node], key: str, pattern: str, wanted: str
    ) -> str:
        text = self._read_string(found, key)
        if text and not re.fullmatch(pattern, text):
            raise self.error("policy-shape", f"{key} must be {wanted}, not {text!r}", found[key])
        return text

    def _read_string(self, found: Mapping[str, nodes.Node], key: str) -> str:
        """Return a scalar as written; empty if it is missing."""
        from pkgupdate.document.nodes import Scalar

        node = found.get(key)
        if node is None:
            return ""
        if not isinstance(node, Scalar):
            raise self.error("policy-shape", f"{key} must be a string", node)
        return node.text

    def _read_strings(self, found: Mapping[str, nodes.Node], key: str) -> tuple[str, ...]:
        return (
            tuple(str(self.plain_value(n)) for n in self.list_items(found[key]))
            if key in found
            else ()
        )
