"""One run of one function, and the commit trailer that records it.

    Function-Eval: apps/web --image set-labels:v0.2 --match-kind Service -- team=web

The value is the arguments of `pkgupdate eval` in shell quoting, with the directory relative to the
repository root. Trailers are untrusted: they are only parsed, and never reach a shell.
"""

import json
import posixpath
import shlex
from collections.abc import Iterator, Mapping, Sequence
from functools import lru_cache
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from pkgupdate.errors import Location, PackageError, UsageError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.tree import MemoryTree, Overlay, Tree
from pkgupdate.references.image_ref import image_name
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.functions.kpt_render import RenderSettings
    from pkgupdate.functions.rendering import Rendering
    from pkgupdate.package.changes import FileChange

EVAL_TRAILER: Final = "Function-Eval"
REPLAY_TRAILER: Final = "Replay-Function"
"""Names the functions that a step of a walk replayed."""
MAX_TRAILER_LENGTH: Final = 4096
MAX_INVOCATIONS: Final = 20
"""Per commit."""

_MAP_FIELDS: Final = ("labels", "annotations")
_SELECTOR_FLAGS: Final = {
    f"--{verb}-{field.replace('V', '-v')}": (section, field)
    for verb, section in (("match", "selectors"), ("exclude", "exclude"))
    for field in ("apiVersion", "kind", "name", "namespace", *_MAP_FIELDS)
}
"""The flags of `kpt fn eval`, with the field of a pipeline entry that each corresponds to."""
_IMAGE: Final = regex(r"(?a)\w[\w./:@-]*")
_TRAILER: Final = regex(r"(?m)^([\w-]+):(.*(?:\n[ \t].*)*)")
_FOLD: Final = regex(r"\r?\n[ \t]+")


class Invocation(NamedTuple):
    """A function with its arguments.

    selectors: pairs of flag and value. arguments: `key=value` words for the function's ConfigMap.
    directory: where it ran, relative to the repository root; empty for the root.
    """

    image: str
    selectors: tuple[tuple[str, str], ...] = ()
    arguments: tuple[str, ...] = ()
    directory: str = ""

    @property
    def name(self) -> str:
        """The final path component of the image, without its tag."""
        return image_name(self.image).rpartition("/")[2]

    def pipeline_entry(self) -> dict[str, Any]:
        """Return the equivalent Kptfile mutator. Raises UsageError `usage`."""
        if not _IMAGE.fullmatch(self.image):
            raise _usage_error("--image needs an image reference")
        entry: dict[str, Any] = {"image": self.image}
        if self.arguments:
            entry["configMap"] = dict(
                _parse_key_value(word, "an argument") for word in self.arguments
            )
        for flag, value in self.selectors:
            if not value:  # an empty selector would select everything
                raise _usage_error(f"{flag} needs a value")
            section, field = _SELECTOR_FLAGS[flag]
            (selector,) = entry.setdefault(section, [{}])
            if field in _MAP_FIELDS:
                selector.setdefault(field, {}).update([_parse_key_value(value, flag)])
            else:
                selector[field] = value
        return entry

    def run(self, tree: Tree, settings: RenderSettings) -> list[FileChange]:
        """Return the changes of `render`."""
        return self.render(tree, settings).changes

    def render(self, tree: Tree, settings: RenderSettings) -> Rendering:
        """Run the function on a tree. Raises the errors of `run_pipelines`."""
        from pkgupdate.functions.kpt_render import run_pipelines

        data = {"apiVersion": "kpt.dev/v1", "kind": "Kptfile", "metadata": {"name": "eval"}}
        text = json.dumps(
            data | {"pipeline": {"mutators": [self.pipeline_entry()]}}, ensure_ascii=False
        )
        pipeline = MemoryTree({KPTFILE: text.encode(errors="replace")})
        has_kptfile = KPTFILE in tree.entries  # kpt renders only packages
        package = tree if has_kptfile else Overlay(tree, pipeline)
        # A trailer records the image, so exactly that image has to run.
        exact = settings._replace(best_effort=False, substitutes_versions=False)
        try:
            rendering = run_pipelines(package, exact, pipeline)
        except PackageError as error:
            if error.where.file == KPTFILE:  # the entry is not in the user's Kptfile
                error.where = Location()
            raise
        rendering.changes = [c for c in rendering.changes if has_kptfile or c.path != KPTFILE]
        return rendering

    def trailer_value(self) -> str:
        """Format the invocation so that `parse_invocation` reads it back."""
        directory = f"./{self.directory}" if self.directory.startswith("-") else self.directory
        words = [directory or ".", "--image", self.image]
        words += (word for selector in self.selectors for word in selector)
        return shlex.join([*words, "--", *self.arguments] if self.arguments else words)


def selector_flags(options: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield flag and value for each selector among parsed options, such as `match_kind`."""
    for flag in _SELECTOR_FLAGS:
        given = options[flag[2:].replace("-", "_")]
        for value in [given] if isinstance(given, str) else given or ():
            yield flag, value


def trailer_values(body: str, name: str = EVAL_TRAILER) -> list[str]:
    """Return the values of a trailer, unfolding continuation lines as Git does.

    Every paragraph counts, because a squash merge concatenates commit messages.
    """
    values = (value for key, value in _TRAILER.findall(body) if key.lower() == name.lower())
    return [_FOLD.sub(" ", value).strip() for value in values]


def recorded_invocations(body: str) -> list[Invocation]:
    """Parse the trailers in a commit message's body. Raises UsageError `usage`."""
    values = trailer_values(body)
    if len(values) > MAX_INVOCATIONS:
        raise _usage_error(f"a commit may record at most {MAX_INVOCATIONS} functions")
    return [parse_invocation(value) for value in values]


@lru_cache
def function_names(body: str) -> str:
    """Return the comma-separated functions that wrote a commit, according to its trailers."""
    try:
        names = trailer_values(body, REPLAY_TRAILER) or [i.name for i in recorded_invocations(body)]
    except UsageError:
        return ""
    return ", ".join(dict.fromkeys(names))


def parse_invocation(text: str) -> Invocation:
    """Parse a trailer's value. Raises UsageError `usage`, which never quotes the text."""
    if len(text) > MAX_TRAILER_LENGTH:
        raise _usage_error(f"the invocation is longer than {MAX_TRAILER_LENGTH} characters")
    if "***" in text:  # commit messages are redacted when they are read
        raise _usage_error("the invocation contains a masked credential")
    try:
        words = iter(shlex.split(text))
    except ValueError as error:
        raise _usage_error("a quote or escape is not closed") from error
    image, selectors, directories = "", [], []
    for word in words:
        flag, equals, value = word.partition("=")
        if word == "--":
            break
        if not word.startswith("-"):
            directories.append(word)
        elif flag in ("--image", "-i"):
            image = value if equals else next(words, "")
        elif flag in _SELECTOR_FLAGS:
            selectors.append((flag, value if equals else next(words, "")))
        else:
            raise _usage_error("only --image, --match-* and --exclude-* are supported")
    invocation = Invocation(image, tuple(selectors), tuple(words), _parse_directory(directories))
    invocation.pipeline_entry()
    return invocation


def _parse_directory(words: Sequence[str]) -> str:
    path = posixpath.normpath(words[0] if words else ".")
    if len(words) > 1 or path.partition("/")[0] in ("", ".."):
        raise _usage_error("expected one directory, relative to the repository root")
    return "" if path == "." else path


def _parse_key_value(word: str, subject: str) -> tuple[str, str]:
    key, equals, value = word.partition("=")
    if not (key and equals):
        raise _usage_error(f"{subject} must have the form key=value")
    return key, value


def _usage_error(what: str) -> UsageError:
    return UsageError("usage", what, hint="see `pkgupdate eval --help`")
