"""What a scan proposes."""

from typing import NamedTuple

from pkgupdate.adoption.mentions import Source


class Evidence(NamedTuple):
    """Where an upstream is named or recognized: `FILE:LINE`, a file, or `commit ID`.

    text: the address or traces there. A command is not shown, since it may have a password.
    """

    place: str
    text: str


class Proposal(NamedTuple):
    """An upstream for a file or folder. files: the manifests that it is known to produce.

    caveats: what a person has to settle first. has_variants: `adopt` chooses the address.
    competes: no package can track it together with another copy in its folder.
    repository: for a download, the Git repository in which earlier releases had the manifests.
    is_guess: the evidence is too weak to be worth a download, until a person asks for it.
    """

    path: str
    source: Source
    evidence: tuple[Evidence, ...]
    files: frozenset[str] = frozenset()
    caveats: tuple[str, ...] = ()
    has_variants: bool = False
    competes: bool = False
    repository: str = ""
    is_guess: bool = False
