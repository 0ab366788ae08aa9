"""Identify the add-on that a package is a copy or a part of."""

from typing import Final, NamedTuple

from pkgupdate.planning.repositories import public_repo
from pkgupdate.secrets.printable import printable, redact
from pkgupdate.sources.addresses import VERSION
from pkgupdate.upstream.remote import is_non_git_source, repository_name
from pkgupdate.upstream.versions import parse_version
from pkgupdate.util.regex import regex

_RELEASE_FILE: Final = regex(r"(?:/-)?/(?:releases|archive|raw)/.*")
_SCHEME_AND_USER: Final = regex(r"\A(?:[\w+]+://)?(?:[^/]*@)?")


class Addon(NamedTuple):
    """project: the address that its repository and its release assets share.

    family: the prefix of its tags. name: what people call it.
    """

    project: str
    family: str
    name: str

    @property
    def key(self) -> tuple[str, str]:
        """Equal for packages that get the same releases."""
        return self.project, self.family


def addon_of(repo: str, ref: str) -> Addon:
    """Identify an add-on by a package's upstream and version."""
    address = repo.partition("::")[2] if is_non_git_source(repo) else public_repo(repo)
    project = name = address = address.partition("?")[0].removesuffix("/.git")
    if repo.startswith("url::"):
        project = name = _RELEASE_FILE.sub("", address)
        if project == address:
            project = address.partition(VERSION)[0].rpartition("/")[0]
            name = repository_name(address).replace(VERSION, "").partition(".")[0].strip("-_")
    version = parse_version(ref)
    family = version.family if version else ""
    name = family.rstrip("/") if family.endswith("/") else repository_name(name)
    project = _SCHEME_AND_USER.sub("", project).replace(":", "/").rstrip("/").removesuffix(".git")
    return Addon(project.lower(), family, printable(redact(name or repository_name(project))))
