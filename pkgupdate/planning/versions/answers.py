"""The answers about a copy and its next version, which requests and reports carry along."""

from collections.abc import Callable, Iterable
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.errors import UpstreamError
from pkgupdate.secrets.printable import printable
from pkgupdate.upstream.refs import ResolvedRef
from pkgupdate.verdict.notes import NamedNote, Note

if TYPE_CHECKING:
    from pkgupdate.builds.deployed import Deployed
    from pkgupdate.settings.config import StageBuilds

NOT_COMPARED: Final = NamedNote(
    Note.NOT_IN_EARLIER_STAGE, "the result was not compared with what the earlier stage deploys"
)
_UNKNOWN_AGE: Final = "the release age is unknown, because the source does not date its versions"


class MissingFiles(NamedTuple):
    """A copy that no update would reach. Paths start at the working directory.

    moves: each file's old and new path; empty if nothing of the copy was found.
    new_folder: where the whole copy is now, if the `bookkeeping` files can simply follow it.
    remains: the old paths at which a file is left, such as one with only a comment.
    uncertainty: where the copy may be, and why that is not known.
    needs_history: a complete clone would settle that.
    """

    moves: tuple[tuple[str, str], ...] = ()
    new_folder: str = ""
    bookkeeping: tuple[str, ...] = ()
    remains: tuple[str, ...] = ()
    uncertainty: str | None = None
    needs_history: bool = False


class CopyState(NamedTuple):
    """How a copy differs from its lock, other than by edits.

    running: the release that the package's own program has, if it is later than the lock, or if
        the lock is at a commit.
    overwritten: the later release that the manifests are a copy of.
    is_partly_upgraded: they are closer to a later release, but lack some of its changes.
    restored: the earlier release that the program has gone back to. No update looks for it.
    """

    running: ResolvedRef | None = None
    overwritten: ResolvedRef | None = None
    missing: MissingFiles | None = None
    is_partly_upgraded: bool = False
    restored: str = ""


AS_LOCKED: Final = CopyState()


class Arrival(NamedTuple):
    """The commit that brought a version of the package at `address` to the current branch."""

    address: str
    ref: str
    commit: str
    time: int


class StageChange(NamedTuple):
    """A change to what a stage deploys, up to a commit. is_update: that one changed the lock."""

    before: Deployed
    after: Deployed
    commit: str
    is_update: bool


class StageRun(NamedTuple):
    """What a copy in an earlier stage deployed at the end of its time with a version.

    changes: all since it left the later stage's version. later: what it has deployed since.
    deployed: None for a stage that is only followed indirectly, of which only a rollback matters.
    has_same_files: it takes the later stage's upstream files, and no Helm values select them.
    """

    address: str
    deployed: Deployed | None
    changes: tuple[StageChange, ...]
    later: tuple[Deployed, ...]
    has_same_files: bool = False


class Promotion(NamedTuple):
    """What the earlier stages did with a version. digest: that of the download they took.

    runs: if there are any, the note holds only once a plan has compared its result with them.
    """

    ref: str
    note: NamedNote
    digest: str = ""
    runs: tuple[StageRun, ...] = ()
    builds: StageBuilds | None = None
    """How those were built."""


class VersionChoice(NamedTuple):
    """The version to update to, and why newer ones are not chosen.

    target: the locked version if all newer ones wait. ref: its name in the Kptfile.
    is_waiting: all newer versions wait. is_named: a person named one exact version.
    waiting: why a newer version comes later. out_of_range: names one that never does.
    has_unknown_age: the minimum age could not be checked.
    patch: a patch of the present version, for the time in which a minor step is reviewed.
    """

    target: ResolvedRef
    ref: str
    is_waiting: bool = False
    is_named: bool = False
    waiting: str = ""
    out_of_range: str = ""
    has_unknown_age: bool = False
    patch: ResolvedRef | None = None
    after_step: str = ""
    """The newest version, if it is proposed only after this minor step."""
    steps: int = 1
    """The number of pull requests up to `after_step`, including this one."""
    copy: CopyState = AS_LOCKED
    promotions: tuple[Promotion, ...] = ()
    remedy: str = ""
    """What a person must do, if a later stage would otherwise be `waiting` forever."""
    newest: str = ""
    """Upstream's highest version, whatever holds it back."""

    @property
    def promotion(self) -> Promotion | None:
        """That of the target, if the package has `follows` and moves."""
        return next((p for p in self.promotions if p.ref == self.target.ref), None)

    @property
    def held_back(self) -> str:
        """Why the target is not the newest version; empty if it is."""
        return self.waiting or self.out_of_range

    @property
    def is_only_recorded(self) -> bool:
        """Whether the files are a copy of the target already."""
        return bool(self.copy.overwritten and self.copy.overwritten.ref == self.target.ref)

    @property
    def notes(self) -> list[NamedNote]:
        """What the update records about the choice."""
        notes = [NamedNote(Note.VERSION_WAITS, self.waiting)] if self.waiting else []
        if self.promotion:
            notes.append(NOT_COMPARED if self.promotion.runs else self.promotion.note)
        if self.has_unknown_age:
            notes.append(NamedNote(Note.RELEASE_AGE_UNKNOWN, _UNKNOWN_AGE))
        if self.target.passed_over:
            text = (
                f"{self.target.passed_over} is the highest version, but is older than "
                f"{self.target.ref}; give the version explicitly to downgrade"
            )
            notes.append(NamedNote(Note.HIGHEST_VERSION_IS_OLDER, printable(text)))
        return notes

    def notes_of_walk(self, plan_at_once: Callable[[], Iterable[NamedNote]]) -> list[NamedNote]:
        """Return the `notes` for a walk. Only its whole update can be compared with a stage."""
        if not (self.promotion and self.promotion.runs):
            return self.notes
        results = Note.IN_EARLIER_STAGE, Note.NOT_IN_EARLIER_STAGE
        judged = [note for note in plan_at_once() if note.name in results]
        return [*(note for note in self.notes if note != NOT_COMPARED), *judged]

    def of_patch(self) -> VersionChoice | None:
        """Return the choice for the pull request of `patch`."""
        if self.patch is None:
            return None
        return VersionChoice(
            self.patch,
            self.patch.ref,
            has_unknown_age=self.has_unknown_age,
            copy=self.copy,
            promotions=self.promotions,
        )

    def require_earlier_stages_download(self, digest: str) -> None:
        """Raise `digest-changed` if an earlier stage took other content under the same version."""
        if self.promotion and self.promotion.digest not in ("", digest):
            raise UpstreamError(
                "digest-changed",
                f"{printable(self.target.ref)} has changed since the stage before this one took it",
                why=f"that stage has: {printable(self.promotion.digest)}\nfound: {digest}",
                hint="if you expect this, update that stage with --accept-digest first",
            )

    def require_named_version(self) -> None:
        """Raise `release-too-young`, since doing nothing would look like success."""
        if self.is_named and self.is_waiting:
            hint = "to take it now, add --minimum-release-age 0"
            raise UpstreamError("release-too-young", self.waiting, hint=hint)
