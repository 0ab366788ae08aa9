"""The redacted report model shared by all output formats."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field, replace
from functools import partial
from operator import is_
from pathlib import Path
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.advice import PKG, command, readdress, rebase_git_paths, shell_line
from pkgupdate.document.values import MaybeValue, Missing
from pkgupdate.merge.decisions import Decision, DecisionKey, Kind, Rule
from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.planning.record import PackageRecord, UpdateRecord
from pkgupdate.report.content_summary import ContentSummary
from pkgupdate.report.display import WHOLE, count, one_line
from pkgupdate.report.message import COMBINING_RULES, decision_message, winner_name
from pkgupdate.secrets.documents import HIDDEN
from pkgupdate.secrets.masks import NO_MASKS, Masks
from pkgupdate.secrets.printable import printable, redact
from pkgupdate.upstream.refs import is_commit_id
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.repository import find_repository
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.reasons import ReasonName, review_finding
from pkgupdate.verdict.rules import VerdictRules

if TYPE_CHECKING:
    from pkgupdate.document.values import MaybeValue
    from pkgupdate.errors import PkgUpdateError
    from pkgupdate.merge.policy import Policy
    from pkgupdate.package.changes import FileChange
    from pkgupdate.package.tree import Tree
    from pkgupdate.planning.plan import Plan
    from pkgupdate.references.rbac import PolicyRule
    from pkgupdate.upstream.commits import Commit
    from pkgupdate.verdict.decide import UpdateVerdict

type Changelog = Mapping[str, Sequence[Commit]]
"""Upstream's commits, newest first, by the directory of the package."""


_COMMIT: Final = 7
NAMES: Final = {
    Kind.APPLIED: "applied",
    Kind.KEPT: "kept",
    Kind.AGREED: "agreed",
    Kind.COLLISION: "collided",
    Kind.WITHHELD: "withheld",
}

UP_TO_DATE: Final = "the package is up to date."
FORM_UNKNOWN: Final = "this tag format is not recognized, so newer versions may exist."


class ReplayLine(NamedTuple):
    """Whether a step's functions were replayed. is_recorded: upstream recorded a function."""

    outcome: str
    reason: str
    is_recorded: bool


class StepLine(NamedTuple):
    """One step of a walk through upstream's history.

    outcome: the step's result. commit, subject, author, date: upstream's, not escaped. ref: what
    names that commit. made: the local commit; empty if there is none. release: see `UpstreamStep`.
    """

    outcome: str
    commit: str
    subject: str
    author: str
    date: str
    ref: str
    made: str
    files: int
    counts: Counter[Kind]
    replay: ReplayLine | None = None
    release: str = ""

    @property
    def name(self) -> str:
        """What a reader calls the step: its tag, or else upstream's commit."""
        return printable(self.release) or self.commit[:_COMMIT]

    @property
    def description(self) -> str:
        """The commit's subject. That of a tagged commit does not describe the release."""
        return "" if self.release else self.subject


class EditedLines(NamedTuple):
    """A local edit to a text: how many lines it removes, and the first that it adds."""

    removed: int
    added: int
    first_added: str

    @classmethod
    def of_decision(cls, decision: Decision) -> EditedLines:
        """Compare the original and the local text of a redacted decision."""
        old, own = (Counter(plain_lines(str(text))) for text in (decision.original, decision.local))
        added = own - old
        return cls((old - own).total(), added.total(), next(iter(added), "").strip())


class Item(NamedTuple):
    """One decision as it is reported.

    decision: with nothing secret in it. winner: see `winner_name`.
    changed_by: which of `upstream` and `local` differ from the original here.
    grant: the permission that an edit inside an RBAC rule adds or removes.
    summary: the facts behind the note on a file or resource that is not broken down.
    edited_text: the local edit to the enclosing text, on its first part, if no part describes it.
    """

    decision: Decision
    winner: str
    changed_by: tuple[str, ...] = ()
    grant: PolicyRule | None = None
    summary: ContentSummary | None = None
    edited_text: EditedLines | None = None

    @property
    def message(self) -> str:
        """The one-line description."""
        return decision_message(self.decision, self.winner)

    @classmethod
    def from_decision(cls, decision: Decision) -> Item:
        """Build an item from an unredacted decision."""
        sides = {"upstream": decision.upstream, "local": decision.local}
        if decision.is_beside_merge:
            sides = {}
        changed_by = tuple(name for name, side in sides.items() if side != decision.original)
        return cls(redact_decision(decision), winner_name(decision), changed_by)


@dataclass(frozen=True)
class Report(UpdateRecord):
    """What a command did, or (with `dry_run`) would do: its record, and how to present it.

    A new fact about an update belongs in `UpdateRecord`, not here.

    command: the name of the command (`update`, `merge`, …).
    items: the decisions; file paths are relative to the root package.
    next_steps: commands or sentences for the reader.
    changelog: upstream's commits, if requested.
    standing: the status to print if there is nothing to do; empty after a failure.
    way_on: the command that reaches the newer version which `standing` names.
    steps: the steps of a walk, oldest first.
    versions: upstream's trees for the HTML format, and the local tree if it is not on disk.
    totals: replaces `items` in a report that is made only for its counts.
    newer_versions: with `totals`, the collisions that `preferNewer` decided, for the verdict.
    stored_verdict: that of a saved plan, which was decided by the rules of its time.
    subject_prefix: the start of its commit's subject and of its pull request's title.
    address: what the commands in its notes and hints call the package; see `readdressed`.
    shows_secrets: its diff masks nothing, so that `git apply` accepts it.
    private_edits: the kept edits of private files, which a posted report has no items for.
    """

    command: str
    _: KW_ONLY
    items: tuple[Item, ...] = ()
    next_steps: tuple[str, ...] = ()
    dry_run: bool = False
    changelog: Changelog = field(default_factory=dict)
    standing: str = UP_TO_DATE
    way_on: str = ""
    steps: tuple[StepLine, ...] = ()
    versions: Mapping[str, Tree] = field(default_factory=dict)
    totals: Counter[Kind] | None = None
    verdict_rules: VerdictRules = field(default_factory=VerdictRules)
    stored_verdict: UpdateVerdict | None = None
    subject_prefix: str = ""
    address: Path | str = PKG
    shows_secrets: bool = False
    newer_versions: tuple[Item, ...] = ()
    private_edits: int = 0

    @property
    def counts(self) -> Counter[Kind]:
        """The number of decisions of each kind, except those that restate warnings."""
        listed = self.totals or _count_kinds(item.decision for item in self.items)
        return listed + Counter({Kind.KEPT: self.private_edits})

    @property
    def kept_neighbours(self) -> int:
        """The number of `edited_neighbours`, except those that a step of a walk changed."""
        if not self.edited_neighbours:
            return 0
        decided = {(item.decision.file, item.decision.resource) for item in self.items}
        return len({(file, resource) for file, resource in self.edited_neighbours} - decided)

    @property
    def shown_counts(self) -> Counter[Kind]:
        """The counts for readers, for whom an edit is kept even if it needed no decision."""
        without_decision = self.kept_neighbours + len(merged_edits(self.items))
        return self.counts + Counter({Kind.KEPT: without_decision})

    @property
    def has_choice(self) -> bool:
        """Whether it has a collision that `choose` can revise."""
        if self.totals:  # it has no items that could say more
            return self.totals[Kind.COLLISION] > 0
        return any(item.decision.is_worth_choosing for item in self.items)

    def items_of_kind(self, kind: Kind) -> list[Item]:
        """Return the items of one kind, in the order of the merge."""
        return [item for item in self.items if item.decision.kind is kind]

    def readdressed(self, package: Path | str) -> Report:
        """Return the report with commands for a reader who reaches the package by this path."""
        if package == self.address:
            return self
        rewrite = partial(readdress, package=package, old=self.address)

        def rewrite_warnings(warnings: Iterable[MergeWarning]) -> tuple[MergeWarning, ...]:
            return tuple(warning._replace(hint=rewrite(warning.hint)) for warning in warnings)

        verdict = self.stored_verdict
        if verdict is not None:
            reasons = (r._replace(message=rewrite(r.message)) for r in verdict.reasons)
            verdict = verdict._replace(reasons=tuple(reasons))
        return replace(
            self,
            address=package,
            notes=tuple(note.with_text(rewrite(note)) for note in self.notes),
            warnings=rewrite_warnings(self.warnings),
            review_reasons=rewrite_warnings(self.review_reasons),
            way_on=rewrite(self.way_on),
            stored_verdict=verdict,
        )

    def for_pull_request(self) -> Report:
        """Return the report with commands that run at the root of the repository."""
        from_root = Path(self.directory)
        if self.address == from_root:
            return self
        repository = find_repository(Path(self.address))
        is_whole_repository = self.packages and repository
        if not (self.directory or is_whole_repository):
            return self
        notes = self.notes
        if repository and self.address != PKG:  # their paths start at the working directory
            notes = tuple(note.with_text(rebase_git_paths(note, repository[0])) for note in notes)
        return replace(self, notes=notes).readdressed(from_root)


def merged_edits(items: Iterable[Item]) -> list[Item]:
    """Return the applied changes whose result also has a local edit, such as a merged text."""
    return [
        item
        for item in items
        if item.edited_text or _is_merged_edit(item.decision, "local" in item.changed_by)
    ]


def _has_edit_without_part(decision: Decision) -> bool:
    """The parts of a text that is merged by key are only upstream's changes."""
    are_from_upstream = all(part.local == part.original for part in decision.parts)
    return bool(decision.parts) and are_from_upstream and decision.local != decision.original


def _is_merged_edit(decision: Decision, is_edited: bool) -> bool:
    return is_edited and decision.kind is Kind.APPLIED and decision.rule in COMBINING_RULES


def _count_kinds(decisions: Iterable[Decision]) -> Counter[Kind]:
    return Counter(decision.kind for decision in decisions if not decision.check)


class PackageReport(NamedTuple):
    """The report, error and effective policy of one package; no report if planning failed."""

    folder: str
    report: Report | None = None
    error: PkgUpdateError | None = None
    policy: Policy | None = None


def release_notes_lines(report: Report, folder: str = "") -> Iterator[str]:
    """Name the files with upstream's release notes. folder: the package's, among several."""
    for package in report.packages:
        place = "/".join(filter(None, (folder, package.directory)))
        label = f"release notes{place and f' of {place}'}"
        if package.release_notes:
            files = ", ".join(
                f"{note.program} {note.path}{note.url and f' ({note.url})'}".lstrip()
                for note in package.release_notes
            )
            yield printable(f"upstream's {label}: {files}{_where_notes_are(package)}")
        for missing in package.missing_notes:
            if missing.has_unasked_page:
                yield printable(f"{label}: not looked up for {missing.text}; see {missing.url}")
            # Many packages never have notes. That matters only if a reader could look for them.
            elif package.release_notes or (missing.url and not package.unread_notes):
                page = missing.url and f"; see {missing.url}"
                yield printable(f"no {label} were found for {missing.text}{page}")
        for notes in package.unread_notes:
            page = notes.url and f"; see {notes.url}"
            yield printable(f"{label}: could not read {notes.what} ({notes.explanation}){page}")


def _where_notes_are(package: PackageRecord) -> str:
    """A rendered chart lacks the chart's other files, and such a file has no address."""
    kind, _, source = package.repo.partition("::")
    if kind != "helm" or all(note.url for note in package.release_notes or ()):
        return ""
    url, _, name = source.rpartition("/")
    chart = [source] if source.startswith("oci://") else [name, "--repo", url]
    pull = shell_line("helm", "pull", *chart, "--version", package.to_ref, "--untar")
    return f"; look in the chart's repository, or unpack the chart: `{pull}`"


def package_lines(report: Report) -> list[str]:
    """Return each package's line. The first has the folder's name, which its Kptfile may lack."""
    packages, folder = list(report.packages), Path(report.address)
    is_typed = report.address != PKG and folder.name not in ("", "..")
    if packages and is_typed and packages[0].name != folder.stem:
        packages[0] = packages[0]._replace(name=folder.name)
    return [package_line(package, report.dry_run) for package in packages]


def package_line(package: PackageRecord, dry_run: bool = False) -> str:
    """``Update shop v1 → v2 (1a2b3c4 → 5d6e7f8, resource-merge)``."""
    before = (short_ref(package.from_ref), package.from_commit[:_COMMIT])
    after = (short_ref(package.to_ref), package.to_commit[:_COMMIT])
    name = package.directory or package.name
    if before == after:
        newer = f"; {package.newer} is available" if package.newer else ""
        may_be_behind = package.newer is None or package.is_newer_unknown
        state = "is at" if may_be_behind else "is up to date with"
        return printable(f"{name} {state} {after[0]} ({after[1]}){newer}")
    if not package.from_commit:
        verb, (ref, commit) = "Get", after
    else:
        verb = "Update"
        ref, commit = (f"{old} → {new}" for old, new in zip(before, after, strict=True))
        if package.has_new_values and before[0] == after[0]:
            ref = f"{after[0]} with changed values"
    would = "Would " + verb.lower() if dry_run else verb
    return printable(f"{would} {name} {ref} ({commit}, {package.strategy})")


def short_ref(ref: str) -> str:
    """Abbreviate a ref if it is a commit id."""
    return ref[:_COMMIT] if is_commit_id(ref) else ref


def has_nothing_to_do(report: Report) -> bool:
    """Return whether the command found nothing to change or to report."""
    return bool(report.standing) and not (report.changes or report.items or report.totals)


def counts_line(report: Report) -> str:
    """Summarize the report in one line, without the verdict."""
    if has_nothing_to_do(report):
        return printable(": ".join(filter(None, ("Nothing to do", report.standing, report.way_on))))
    return format_counts(
        len(report.all_changes),
        report.shown_counts,
        dry_run=report.dry_run,
        warnings=len(report.warnings),
    )


def step_text(step: StepLine) -> str:
    """Return a step's commit subject and counts: ``Add a service: 1 applied``."""
    parts = [f"{step.counts[kind]} {name}" for kind, name in NAMES.items() if step.counts[kind]]
    text = ": ".join(filter(None, (step.description, ", ".join(parts))))
    if step.replay and step.replay.is_recorded:
        text += f" ({step.replay.outcome}: {step.replay.reason})"
    return printable(text.lstrip())


def format_counts(
    files: int, counts: Mapping[Kind, int], *, dry_run: bool, warnings: int = 0
) -> str:
    """``3 files changed: 4 applied, 1 collided.``"""
    names = NAMES | {Kind.KEPT: "of yours kept"}
    parts = [f"{counts[kind]} {name}" for kind, name in names.items() if counts.get(kind)]
    parts += [count(warnings, "warning")] if warnings else []
    would = "would change" if dry_run else "changed"
    return f"{count(files, 'file')} {would}" + (f": {', '.join(parts)}." if parts else ".")


def redact_decision(decision: Decision) -> Decision:
    """Redact the values and note of a decision."""
    from pkgupdate.secrets.documents import Mask, hide_secrets, secret_locations_of_kind

    if decision.overruled:
        decision = decision._replace(overruled=None)
    if decision.side_results or decision.enclosing_text or decision.local_edit:
        decision = decision._replace(side_results=None, enclosing_text=None, local_edit=None)
    if decision.masked_lines:
        decision = _with_masked_sides(decision, decision.masked_lines)
    resource = parse_resource_id(decision.resource)
    # A kind in lower case reads as a group.
    path, places = decision.path, secret_locations_of_kind(resource.group, resource.kind)
    if decision.is_secret:
        path, places = ("data",), secret_locations_of_kind("Secret")
    values = (decision.original, decision.upstream, decision.local, decision.result)
    mask = Mask()

    def mask_value(value: MaybeValue) -> MaybeValue:
        found = hide_secrets(value, path, places)
        if found is value or not isinstance(found, str) or "\n" not in found:
            return found
        return mask.mask_text(str(value))  # numbered labels keep differing lines distinct

    shown: list[MaybeValue] = []
    for value in values:  # usually only two of the four differ, and long texts are slow to search
        first = values.index(value) if isinstance(value, str) else len(shown)
        if first == len(shown):
            shown.append(mask_value(value))
        else:
            shown.append(value if shown[first] is values[first] else shown[first])
    note = redact(decision.note)
    is_hidden = not all(map(is_, shown, values))
    if is_hidden or decision.is_secret:  # a quoted comment may be secret too
        note = redact(decision.plain_note) or note
        is_named = decision.rule in (Rule.JSON, Rule.YAML) and not decision.is_secret
        if is_named:  # paths into embedded data may contain secret values
            note = ""
    if note is decision.note and not is_hidden:
        return decision  # by far the most common
    original, upstream, local, result = shown
    return decision._replace(
        original=original,
        upstream=upstream,
        local=local,
        result=result,
        note=note,
        plain_note=note and redact(decision.plain_note),
    )


def secret_if_private(decision: Decision, masks: Masks) -> Decision:
    """Mark a decision for redaction if one of its values is private."""
    values = decision.original, decision.upstream, decision.local, decision.result
    return decision.as_secret if masks.texts and masks.matcher.are_in(values) else decision


def _with_masked_sides(decision: Decision, masked: Sequence[MaybeValue]) -> Decision:
    from pkgupdate.secrets.documents import HIDDEN

    original, upstream, local = masked
    by_side = {decision.upstream: upstream, decision.local: local}
    result = by_side.get(decision.result, HIDDEN)  # what the user typed was not masked
    return decision._replace(
        original=original, upstream=upstream, local=local, result=result, masked_lines=None
    )


def report_items(decisions: Iterable[Decision]) -> Iterator[Item]:
    """Yield a redacted item for each part of each decision (see `Decision.places`)."""
    for decision in decisions:
        if decision.parts:
            shown = redact_decision(decision)
            first, *others = (
                _redact_text_part(Item.from_decision(part), decision, shown)
                for part in decision.places
            )
            if _has_edit_without_part(decision):
                first = first._replace(edited_text=EditedLines.of_decision(shown))
            yield from (first, *others)
        else:
            yield Item.from_decision(decision)


class ItemCache:
    """Caches items across repeated merges, because redaction is slow.

    shows_secrets: skip redaction.
    """

    def __init__(self, *, shows_secrets: bool = False) -> None:
        self.shows_secrets = shows_secrets
        self.masks = NO_MASKS
        self._cache: dict[DecisionKey, tuple[Decision, tuple[Item, ...]]] = {}

    def items_for_decision(self, decision: Decision) -> tuple[Item, ...]:
        """Return a report item for each part of the decision."""
        known, items = self._cache.get(decision.key, (None, ()))
        if known != decision:
            if self.shows_secrets:
                items = tuple(Item(place, winner_name(place)) for place in decision.places)
            else:
                items = tuple(report_items([secret_if_private(decision, self.masks)]))
            self._cache[decision.key] = decision, items
        return items


def _redact_text_part(item: Item, whole: Decision, shown: Decision) -> Item:
    """Redact a part of a text so that it reveals no more than the redacted whole."""
    part = item.decision
    known = Sides(shown.original, shown.upstream, shown.local)
    if all(map(is_, known, (whole.original, whole.upstream, whole.local))):
        return item
    text = "\n".join(map(str, known))
    lines = {line.strip() for line in text.split("\n")}

    def hide_unless_shown(value: MaybeValue) -> MaybeValue:
        """Hide the lines or values that do not appear in the redacted text."""
        if part.config_format and isinstance(value, str) and value in text:
            return value
        if not part.is_about_lines or not isinstance(value, str):
            return value if isinstance(value, Missing) or one_line(value, WHOLE) in text else HIDDEN
        return "\n".join(line if line.strip() in lines else HIDDEN for line in value.split("\n"))

    return item._replace(
        decision=part._replace(
            original=hide_unless_shown(part.original),
            upstream=hide_unless_shown(part.upstream),
            local=hide_unless_shown(part.local),
            result=hide_unless_shown(part.result),
        )
    )


def _images_to_mirror_note(items: Iterable[Item]) -> Iterator[NamedNote]:
    """Yield a note about images that combine a local registry with a new upstream tag."""
    images: dict[str, None] = {}
    for decision in (item.decision for item in items):
        known = (decision.original, decision.upstream, decision.local)
        is_new = decision.rule is Rule.IMAGE_PARTS and decision.result not in known
        if is_new and isinstance(decision.result, str):
            images[decision.result] = None
    if images:
        text = f"make sure that your registry has {', '.join(images)}"
        from pkgupdate.report.images import image_spans

        # A value may be a flag that holds an image.
        bare = (value[start:end] for value in images for start, end in image_spans(value))
        yield NamedNote(Note.IMAGES_TO_MIRROR, text, images=tuple(bare))


def make_report(
    command: str,
    decisions: Iterable[Decision],
    changes: Iterable[FileChange],
    *,
    packages: Sequence[PackageRecord] = (),
    notes: Iterable[NamedNote] = (),
    next_steps: Sequence[str] = (),
    dry_run: bool = False,
    standing: str = UP_TO_DATE,
    directory: str = "",
    warnings: Iterable[MergeWarning] = (),
    only_counts: bool = False,
    root: Path | None = None,
    masks: Masks = NO_MASKS,
) -> Report:
    """Return the report of a command that has no plan. root: its package, if it has one."""
    report = Report(
        command,
        directory=directory,
        packages=tuple(packages),
        changes=tuple(changes),
        notes=tuple(notes),
        warnings=tuple(warnings),
        next_steps=tuple(next_steps),
        dry_run=dry_run,
        standing=standing,
        masks=masks,
    )
    report = _with_decisions(report, tuple(decisions), only_counts=only_counts)
    return _redacted(report).readdressed(root or PKG)


def report_plan(
    command: str,
    plan: Plan,
    *,
    next_steps: Sequence[str] = (),
    dry_run: bool = False,
    changelog: Changelog | None = None,
    only_counts: bool = False,
    items: tuple[Item, ...] = (),
) -> Report:
    """Return the report of an update, with paths relative to the root package.

    only_counts: leave out the items, so that no value has to be searched for secrets.
    items: those of an earlier report on the same decisions, which are slow to compute.
    """
    standing, way_on = _describe_up_to_date(plan)
    report = Report(
        command,
        **vars(plan.record),
        items=items,
        next_steps=tuple(next_steps),
        dry_run=dry_run,
        changelog=changelog or {},
        standing=standing,
        way_on=way_on,
        verdict_rules=plan.verdict_rules,
        subject_prefix=plan.subject_prefix,
    )
    if not items:
        report = _with_decisions(report, plan.decisions, only_counts=only_counts)
    return _redacted(report).readdressed(plan.root)


def _with_decisions(report: Report, decisions: Sequence[Decision], *, only_counts: bool) -> Report:
    """Add redacted items, expanding replaced resources into their changed fields."""
    if not decisions:
        return report
    from pkgupdate.report.detail import expand_to_fields, rbac_permission_changes

    stored = [change.as_stored for change in report.changes]
    summaries: dict[DecisionKey, ContentSummary] = {}
    decisions = expand_to_fields(decisions, stored, has_notes=not only_counts, summaries=summaries)
    if only_counts:
        places = [place for decision in decisions for place in decision.places]
        merged = sum(_is_merged_edit(place, place.local != place.original) for place in places)
        merged += sum(map(_has_edit_without_part, decisions))
        totals = _count_kinds(places) + Counter({Kind.KEPT: merged})
        return replace(report, totals=totals, newer_versions=_newer_versions(decisions, report))
    if report.masks.texts:  # the fields of a replaced resource were not seen before
        decisions = [secret_if_private(decision, report.masks) for decision in decisions]
    items = tuple(report_items(decisions))
    grants = dict(rbac_permission_changes(decisions, stored))

    def with_facts(item: Item) -> Item:
        key = item.decision.key
        return item._replace(grant=grants.get(key), summary=summaries.get(key))

    if grants or summaries:
        items = tuple(map(with_facts, items))
    return replace(report, items=items)


def _newer_versions(decisions: Iterable[Decision], report: Report) -> tuple[Item, ...]:
    """Return the collisions that `preferNewer` decided, as the items of a full report have them."""
    collisions: list[Item] = []
    for decision in decisions:
        if any(place.rule is Rule.NEWER_VERSION for place in decision.places):
            items = report_items([secret_if_private(decision, report.masks)])
            collisions += (item for item in items if item.decision.kind is Kind.COLLISION)
    return tuple(collisions)


def _redacted(report: Report) -> Report:
    """Redact the addresses and the notes, including the one that the items give."""
    notes = (*report.notes, *_images_to_mirror_note(report.items))
    return replace(
        report,
        packages=tuple(package._replace(repo=redact(package.repo)) for package in report.packages),
        notes=tuple(note.with_text(redact(note)) for note in notes),
    )


def with_reason(report: Report, name: ReasonName, message: str) -> Report:
    """Return the report with one more fact for its verdict."""
    return replace(report, review_reasons=(*report.review_reasons, review_finding(name, message)))


def _describe_up_to_date(plan: Plan) -> tuple[str, str]:
    """Describe an up-to-date package, with the command to reach a newer version if any."""
    package = plan.packages[0]
    ref = short_ref(package.to_ref)
    if any(note.name is Note.VERSION_WAITS for note in plan.notes):
        return f"the package stays at {ref} for now.", ""
    if any(note.name is Note.TAG_FAMILY_ABANDONED for note in plan.notes) and not package.newer:
        return f"the package is at {ref}, the last tag of its form.", ""
    if package.record.is_newer_unknown:
        return f"the package is at {ref}; its newer versions could not be listed.", ""
    if package.newer is None:
        return f"the package is at {ref}; {FORM_UNKNOWN}", ""
    if package.newer:
        way_on = command("update", PKG, ref="latest")
        return f"up to date with {ref}; {package.newer} is out", way_on
    return UP_TO_DATE, ""


def change_action(change: FileChange) -> str:
    """``added``, ``deleted``, ``modified``, or ``mode`` (only the kind of file changes)."""
    if change.before is None:
        return "added"
    if change.after is None:
        return "deleted"
    return "mode" if change.before.content == change.after.content else "modified"


def status_letter(change: FileChange) -> str:
    """A, D or M, as in `git status`."""
    return {"added": "A", "deleted": "D"}.get(change_action(change), "M")
