"""The steps of `pkgupdate setup`. Either all of its changes are committed, or none is written."""

import os
import posixpath
from collections.abc import Callable, Mapping, Sequence, Set
from pathlib import Path
from shlex import quote
from typing import Final, NamedTuple

from pkgupdate.errors import ApplyError, PackageError, UsageError
from pkgupdate.git.hooks.checked_package import open_checked_package
from pkgupdate.git.hooks.checks import check_packages
from pkgupdate.git.hooks.findings import PackageProblem
from pkgupdate.git.repository.commit import RETRY_ADVICE, check_commit, commit_updates
from pkgupdate.git.repository.commit_gate import CommitGate
from pkgupdate.git.repository.host_markup import neutralize_prose
from pkgupdate.git.repository.process import Git, work_tree_root
from pkgupdate.journal.journal import apply_changes, forget_last_change, undo
from pkgupdate.kptfile import KPTFILE
from pkgupdate.onboarding.hosting import (
    HostSteps,
    choose_host,
    find_default_branch,
    remaining_steps,
)
from pkgupdate.onboarding.job_templates import PROGRAMS
from pkgupdate.onboarding.jobs import existing_jobs, plan_jobs
from pkgupdate.onboarding.packages import (
    TrackedPackage,
    choose_first_updates,
    helm_version_for_jobs,
    needed_programs,
    rendering_notes,
    tracked_packages,
)
from pkgupdate.onboarding.renovate import RenovateAdvice, renovate_advice
from pkgupdate.onboarding.requirement import (
    EXAMPLE_REQUIREMENT,
    choose_requirement,
    refuse_outdated_jobs,
    requirement_notes,
)
from pkgupdate.onboarding.stages import plan_stages, unstaged_notes
from pkgupdate.onboarding.unfinished import UnfinishedSetup
from pkgupdate.operations.adopt.all_copies import PlanAdoption, adopt_sure_copies
from pkgupdate.operations.adopt.copy import Adoption
from pkgupdate.operations.adopt.scan import ScanReport, Suggestion, scan_for_copies
from pkgupdate.operations.adopt.vendir import vendir_claim
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.file_types import KUSTOMIZATIONS
from pkgupdate.package.model.sources import is_below
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.planning.checkout import IGNORED, Checkout, read_status_entry
from pkgupdate.planning.findings.deployers_on_disk import has_deployers
from pkgupdate.planning.findings.deployment import notes_on_stopped_builds
from pkgupdate.planning.policy.new_policy_name import (
    HIDDEN_FROM_ARGO,
    must_hide_new_policy,
    with_declaration,
)
from pkgupdate.planning.private.staging import decide_without_inputs
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.planning.written import Written
from pkgupdate.secrets.printable import escape_ci_commands, printable
from pkgupdate.settings.config import load_config
from pkgupdate.settings.policy_file import (
    NEW_POLICY,
    UNDEPLOYED_POLICY,
    folders_containing,
    package_roots,
    policy_path,
    read_policy_file,
)
from pkgupdate.settings.table import BY_KEY, validate_flag
from pkgupdate.sources.host_tokens import GITHUB_COM_TOKEN
from pkgupdate.upstream.hosts import GITHUB
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.package_site import package_path
from pkgupdate.util.subjects import CONVENTIONAL_PREFIX, are_conventional, with_prefix

POLICY_SETTINGS: Final = {"verdict": "strict", "minimumReleaseAge": "3d", "preferNewer": "true"}
"""`preferNewer`: a team or its Renovate often raises a sidecar's tag ahead of upstream."""
_TOP: Final = Path()
_RECENT_COMMITS: Final = 20


class SetupOptions(NamedTuple):
    """What the user asked for. show_task: names the step in progress."""

    host: str | None
    install_from: str | None
    is_dry_run: bool
    run: RunOptions
    plan_adoption: PlanAdoption
    show_task: Callable[[str], None]
    commits: bool = True


class SetupResult(NamedTuple):
    """What was done, or would be.

    left: the copies that were not adopted. files: the policy and the jobs, if they changed.
    problems: what the new check finds already. commit: empty if nothing was committed.
    printed_jobs: those that a person must add, by path. uncommitted: what --no-commit has written.
    handovers: the steps that keep vendir from overwriting a package.
    """

    packages: list[TrackedPackage]
    left: ScanReport
    files: list[str]
    notes: list[str]
    problems: list[PackageProblem]
    renovate: RenovateAdvice | None
    steps: HostSteps
    commit: str
    printed_jobs: Mapping[str, str]
    uncommitted: list[str]
    handovers: Sequence[str] = ()


class _Writer:
    """Applies changes so that one `undo` per folder reverts them."""

    def __init__(self, options: SetupOptions, unfinished: UnfinishedSetup) -> None:
        self._is_dry_run, self._commits = options.is_dry_run, options.commits
        self._unfinished = unfinished
        self.changes: dict[Path, list[FileChange]] = {}
        self.notes: list[str] = []

    def apply(self, root: Path, changes: Sequence[FileChange]) -> None:
        changes = Checkout(root).with_line_endings(changes)
        if changes and not self._is_dry_run:
            if self._commits and not self.changes:
                check_commit(_TOP)
            self._unfinished.record({**self.changes, root: [*self.changes.get(root, ()), *changes]})
            apply_changes(root, changes, amends=root in self.changes)
        if changes:
            self.changes.setdefault(root, []).extend(changes)

    def apply_with_policy(
        self, root: Path, changes: Sequence[FileChange], uncommitted: Set[str]
    ) -> None:
        """Also declare a new policy file that Argo CD must not read."""
        has_policy = any(change.path == UNDEPLOYED_POLICY for change in changes)
        if has_policy and must_hide_new_policy(root):
            _require_committed({(root / KPTFILE).as_posix()} & uncommitted)
            changes = with_declaration(root, changes)
            self.notes.append(printable(f"in {root}: {HIDDEN_FROM_ARGO}"))
        self.apply(root, changes)

    def revert(self) -> None:
        if self._is_dry_run:
            return
        for root in self.changes:
            undo(root)


def set_up(options: SetupOptions) -> SetupResult:
    """Set up the repository whose root is the working directory."""
    _require_root()
    origin = Git().run("config", "remote.origin.url").text
    host = choose_host(options.host, origin, _TOP)
    unfinished = UnfinishedSetup(_TOP)
    left_over = [] if options.is_dry_run else unfinished.revert(_uncommitted_files())
    job_files = existing_jobs(_TOP, host)
    jobs_text = "".join(job_files.values())
    requirement, install_notes = _requirement_and_notes(options, jobs_text)
    refuse_outdated_jobs(requirement, job_files)
    has_policy = read_policy_file(_TOP) is not None
    uncommitted = _uncommitted_files()
    prefix = _subject_prefix()
    writer = _Writer(options, unfinished)
    try:
        left = _adopt_copies(options, writer, uncommitted)
        packages = tracked_packages(writer.changes)
        stages = plan_stages(packages, uncommitted)
        for folder, change in stages.changes.items():
            writer.apply_with_policy(folder, [change], uncommitted)
        branch = find_default_branch(_TOP)
        jobs = plan_jobs(
            _TOP,
            host,
            requirement,
            _programs(packages),
            default_branch=branch,
            helm_version=helm_version_for_jobs(packages),
            has_forked_chart=any(package.has_chart for package in packages),
        )
        texts = ({} if has_policy else _new_policy(prefix)) | jobs.texts
        _require_committed(texts.keys() & uncommitted)
        changes = [_change_of(path, text) for path, text in texts.items()]
        writer.apply_with_policy(_TOP, changes, uncommitted)
    except BaseException:
        writer.revert()
        raise
    files = [*texts, *((root / change.path).as_posix() for root, change in stages.changes.items())]
    commit = ""
    if not options.is_dry_run:
        commit = _commit(writer.changes, packages, files, prefix) if options.commits else ""
        unfinished.forget()
    written = [] if options.commits else sorted(_uncommitted_files() - uncommitted)

    options.show_task("looking for new releases")
    planned_flags = _policy_as_flags() if options.is_dry_run and not has_policy else {}
    choose_first_updates(packages, options.run, planned_flags)
    kptfiles = {package_path(Path(package.folder), KPTFILE).as_posix() for package in packages}
    notes = [*stages.notes, *unstaged_notes(packages, writer.changes), *jobs.notes, *writer.notes]
    notes += _ignored_file_notes(writer.changes)
    notes += _policy_notes(prefix) if has_policy else ()
    to_commit = sorted({*left_over, *(kptfiles & uncommitted)})
    notes += (f"commit {path}, so that the jobs see it" for path in to_commit)
    notes += install_notes
    if (jobs.texts or jobs.printed) and requirement != EXAMPLE_REQUIREMENT:
        notes += requirement_notes(requirement)
    notes += rendering_notes(packages, jobs_text)
    if load_config(_TOP)["build"]:
        notes += notes_on_stopped_builds(writer.changes)
    if jobs.texts and host != GITHUB.name:
        notes.append(
            f"store a github.com token without permissions as the CI secret {GITHUB_COM_TOKEN}; "
            "otherwise patches wait whenever GitHub's rate limit hides their release pages"
        )
    options.show_task("checking the packages")
    checked = (open_checked_package(root, _TOP) for root in package_roots(_TOP))
    problems = check_packages(checked, _TOP)
    options.show_task("reading the host's settings")
    steps = remaining_steps(host, origin, is_offline=options.run.offline, check=jobs.check)
    renovate = renovate_advice(_TOP, packages)
    result = SetupResult(
        packages, left, files, notes, problems, renovate, steps, commit, jobs.printed, written
    )
    claims = filter(None, (vendir_claim(Path(package.folder)) for package in packages))
    return result._replace(handovers=list(dict.fromkeys(claim.handover for claim in claims)))


def _requirement_and_notes(options: SetupOptions, jobs_text: str) -> tuple[str, list[str]]:
    """A dry run writes no job, so it can go on without an address to install from."""
    try:
        return choose_requirement(options.install_from, jobs_text), []
    except UsageError as error:
        if not options.is_dry_run or options.install_from is not None:
            raise
        return EXAMPLE_REQUIREMENT, [f"{error.what}; for the real run: {error.hint}"]


def _require_root() -> None:
    top = work_tree_root()
    if not top.samefile(_TOP):
        raise UsageError(
            "usage",
            "setup runs at the root of the repository",
            hint=f"cd {printable(quote(os.path.relpath(top)))}",
        )


def _uncommitted_files() -> set[str]:
    status = ("status", "--porcelain", "-z", "--no-renames", "--untracked-files=all")
    entries = map(read_status_entry, Git().run_checked(*status).output_names)
    return {path for path, code in entries if code != IGNORED}


def _require_committed(paths: Set[str]) -> None:
    """Our commit would either take a person's unfinished work along, or lack what it refers to."""
    if paths:
        raise PackageError(
            "package-dirty",
            f"{printable(min(paths))} has uncommitted changes",
            hint="commit or stash them, and run setup again",
        )


def _adopt_copies(options: SetupOptions, writer: _Writer, uncommitted: Set[str]) -> ScanReport:
    def plan_adoption(suggestion: Suggestion) -> Adoption:
        options.show_task(f"searching for the base of {suggestion.path}")
        adoption = options.plan_adoption(suggestion)
        names = [*(adoption.files or [""]), *(change.path for change in adoption.changes)]
        places = [
            posixpath.normpath(package_path(adoption.root, name).as_posix()) for name in names
        ]
        _require_committed({path for path in uncommitted if _is_in_any(path, places)})
        return adoption

    options.show_task("scanning for copies")
    scan = scan_for_copies(_TOP)
    return adopt_sure_copies(scan, plan_adoption, writer.apply)[1]


def _is_in_any(path: str, places: Sequence[str]) -> bool:
    return any(place in (".", path) or is_below(path, place) for place in places)


def _programs(packages: Sequence[TrackedPackage]) -> list[str]:
    needed = needed_programs(packages)
    # A deployer's plain folder is built with kustomize too.
    if any(folders_containing(KUSTOMIZATIONS, _TOP)) or has_deployers(_TOP):
        needed.add("kustomize")
    return [program for program in PROGRAMS if program in needed]


def _subject_prefix() -> str:
    """Return the prefix of the settings, or else the one that recent commits suggest."""
    prefix: str | None = load_config(_TOP)["subject_prefix"]
    if prefix is not None:
        return prefix
    log = ("log", f"-{_RECENT_COMMITS}", "--no-merges", "--no-show-signature", "--format=%s")
    return CONVENTIONAL_PREFIX if are_conventional(plain_lines(Git().run(*log).text)) else ""


def _new_policy(prefix: str) -> dict[str, str]:
    """Deployers read `pkgupdate.yaml` as a manifest, but a Kptfile decides its own name."""
    is_hidden = not (_TOP / KPTFILE).exists() or must_hide_new_policy(_TOP)
    path = _TOP / UNDEPLOYED_POLICY if is_hidden else policy_path(_TOP)
    # Adopting such a package may just have stored its rules there.
    start = path.read_text(encoding="utf-8") if path.exists() else NEW_POLICY
    settings = "".join(f"{key}: {value}\n" for key, value in POLICY_SETTINGS.items())
    settings += f"subjectPrefix: '{prefix}'\n" if prefix else ""
    return {path.name: start + settings}


def _policy_as_flags() -> dict[str, object]:
    names = {BY_KEY[key].name: value for key, value in POLICY_SETTINGS.items()}
    return {name: validate_flag(name, value) for name, value in names.items()}


def _ignored_file_notes(written: Mapping[Path, Sequence[FileChange]]) -> list[str]:
    """A job that stays out of the commit never runs."""
    return [*decide_without_inputs(_TOP, written.get(_TOP, ())).notes]


def _policy_notes(prefix: str) -> list[str]:
    """The job has no settings of its own, so a policy from before it must have them."""
    config, name = load_config(_TOP, environment={}), policy_path(_TOP).name
    notes = []
    if config["verdict"] != "strict":
        notes.append(
            f"minor releases merge themselves too; to review them, add `verdict: strict` to {name}"
        )
    if not config["minimum_release_age"]:
        notes.append(
            f"releases are proposed at once; to wait, add `minimumReleaseAge: 3d` to {name}"
        )
    if prefix and config["subject_prefix"] is None:
        notes.append(
            f"the bot's commits get no prefix; to match yours, add `subjectPrefix: '{prefix}'` "
            f"to {name}"
        )
    return notes


def _change_of(name: str, text: str) -> FileChange:
    path = _TOP / name
    before = FileState.whole(FileKind.FILE, path.read_bytes()) if path.exists() else None
    after = FileState.whole(FileKind.FILE, text.encode("utf-8", "surrogateescape"))
    return FileChange(name, before, after)


def _commit(
    written: Mapping[Path, Sequence[FileChange]],
    packages: Sequence[TrackedPackage],
    files: Sequence[str],
    prefix: str,
) -> str:
    if not written:
        return ""
    lines = [f"Track {p.folder} from {p.followed.follows.repo}" for p in packages if p.is_new]
    lines += [f"Write {file}" for file in files]
    body = "\n".join(neutralize_prose(printable(line)) for line in lines)
    subject = neutralize_prose(with_prefix(prefix, "Set up pkgupdate"))
    try:
        changed = [Written.without_plan(root, changes) for root, changes in written.items()]
        message = escape_ci_commands(f"{subject}\n\n{body}\n")
        commit = commit_updates(changed, (), CommitGate(), message)
        assert commit  # nobody is asked
    except ApplyError as error:
        remedy = (
            "fix the cause and run setup again, "
            "or run `pkgupdate setup --no-commit` and commit them yourself"
        )
        hint = error.hint.replace(RETRY_ADVICE, remedy)
        raise ApplyError(error.code, "setup could not commit", why=error.why, hint=hint) from error
    # `undo` works by folder, and would take this commit apart. `git revert` reverts it whole.
    for root in written:
        forget_last_change(root)
    return commit
