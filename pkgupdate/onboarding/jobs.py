"""Plan the CI files: the scheduled job, and the check for pull requests.

Every merge of a team depends on these files. What is not known to be harmless is only printed.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from posixpath import dirname
from typing import Any, Final, NamedTuple, Protocol

from pkgupdate.bot.ci_syntax import parse_ci_file, runs_command
from pkgupdate.onboarding.ci_files import CiFiles
from pkgupdate.onboarding.generated import has_mark, marked, split_around_block
from pkgupdate.onboarding.gitlab.pipeline import UnclearPipeline, read_pipeline
from pkgupdate.onboarding.gitlab.placement import Placement, place_jobs
from pkgupdate.onboarding.job_templates import PROGRAMS, render_template
from pkgupdate.references.fields import field_values
from pkgupdate.upstream.hosts import (
    GITLAB,
    GITLAB_FILE,
    HOSTS,
    SCHEDULE_DESCRIPTION,
    SCHEDULE_VARIABLE,
)
from pkgupdate.util.listing import abbreviate_names

_WORKFLOWS: Final = (
    ("package-updates.yml", "actions-updates.yml", "bot"),
    ("package-check.yml", "actions-check.yml", "check"),
)


class CheckName(NamedTuple):
    """The names from which a host makes that of a status check."""

    workflow: str = "package check"
    job: str = "check-packages"


@dataclass
class JobPlan:
    """texts: the new content by path. printed: the jobs that a person must add, by path."""

    texts: dict[str, str] = field(default_factory=dict)
    notes: list[str] = field(default_factory=list)
    printed: dict[str, str] = field(default_factory=dict)
    check: CheckName = field(default_factory=CheckName)


class _Render(Protocol):
    def __call__(self, name: str, *, placement: Placement = ...) -> str: ...


class _OwnJob(NamedTuple):
    """A job that runs pkgupdate, and that a person wrote or edited."""

    path: str
    name: CheckName
    uses_action: bool = False


def existing_jobs(top: Path, host: str) -> dict[str, str]:
    """Read the files in which the host looks for jobs first."""
    return _existing_jobs(CiFiles(top), host)


def _existing_jobs(files: CiFiles, host: str) -> dict[str, str]:
    if host == GITLAB.name:
        paths = [GITLAB_FILE, *files.below(".gitlab")]
    else:
        folder = _workflow_folder(files, host)
        paths = [path for path in files.below(folder) if dirname(path) == folder]
    return {path: text for path in paths if (text := files.read(path)) is not None}


def plan_jobs(
    top: Path,
    host: str,
    requirement: str,
    programs: Sequence[str],
    *,
    default_branch: str = "main",
    helm_version: str | None = None,
    has_forked_chart: bool = False,
) -> JobPlan:
    """Plan the files. Jobs that a person wrote or edited stay as they are."""
    files, plan = CiFiles(top), JobPlan()
    existing = _existing_jobs(files, host)
    render = partial(
        render_template,
        requirement=requirement,
        programs=programs,
        default_branch=default_branch,
        helm_version=helm_version,
        has_forked_chart=has_forked_chart,
        actions_server=HOSTS[host].ci.actions_server,
    )
    if host == GITLAB.name:
        own = _plan_gitlab(plan, files, render, default_branch)
    else:
        own = _plan_workflows(plan, _workflow_folder(files, host), existing, render)
    for job, command in own:
        if not job.uses_action:  # the action installs pkgupdate and the programs
            needed = programs if command == "bot" else ()
            plan.notes += _kept_job_notes(job.path, existing.get(job.path, ""), requirement, needed)
    plan.texts = {path: text for path, text in plan.texts.items() if text != existing.get(path)}
    for path in sorted(plan.texts.keys() & files.hidden):
        del plan.texts[path]
        plan.notes.append(f"{path} is outdated, but outside your sparse checkout; add it there")
    return plan


def _workflow_folder(files: CiFiles, host: str) -> str:
    folders = HOSTS[host].ci.workflow_folders
    return next(filter(files.has_folder, folders), folders[-1])


def _plan_workflows(
    plan: JobPlan, folder: str, existing: Mapping[str, str], render: _Render
) -> list[tuple[_OwnJob, str]]:
    """Return the team's own jobs, each with the command for which it replaces ours."""
    workflows = {path: parse_ci_file(text) for path, text in existing.items()}
    unread = [
        path for path, data in workflows.items() if data is None and "pkgupdate" in existing[path]
    ]
    kept = []
    for name, template, command in _WORKFLOWS:
        path = f"{folder}/{name}"
        around = split_around_block(existing.get(path, ""))
        own = next(_own_workflow_jobs(workflows, command), None)
        if around is not None or not (own or unread or path in existing):
            plan.texts[path] = _with_block(
                around or ("", ""), render(template), existing.get(path, "")
            )
        elif own:
            kept.append((own, command))
            plan.check = own.name if command == "check" else plan.check
        elif unread:
            plan.printed[path] = render(template)
            plan.notes.append(f"{unread[0]} is not valid YAML, so it may run `pkgupdate {command}`")
        else:
            plan.notes.append(f"{path} does not run pkgupdate; rename it, and run setup again")
    return kept


def _own_workflow_jobs(workflows: Mapping[str, Any], command: str) -> Iterator[_OwnJob]:
    for path, workflow in workflows.items():
        jobs = workflow.get("jobs") if workflow else None
        if not isinstance(jobs, dict):
            continue
        for key, job in jobs.items():
            actions = (
                str(action).partition("@")[0] for action in field_values(job, "steps.*.uses")
            )
            uses_action = command == "bot" and any(a.endswith("/pkgupdate") for a in actions)
            if uses_action or runs_command(field_values(job, "steps.*.run"), command):
                name = CheckName(
                    str(workflow.get("name", path.rpartition("/")[2])), str(job.get("name", key))
                )
                yield _OwnJob(path, name, uses_action)


def _with_block(around: tuple[str, str], body: str, old: str) -> str:
    block = marked(body).replace("\n", "\r\n" if "\r\n" in old else "\n")
    return block.join(around)


def _kept_job_notes(
    path: str, text: str, requirement: str, programs: Sequence[str]
) -> Iterator[str]:
    """Say only what the team's own version lacks."""
    for program in programs:
        if not any(name in text for name in PROGRAMS[program].names):
            yield f"{path} is your own version, and was kept; make sure that it has {program}"
    if has_mark(text) and requirement not in text:
        yield f"{path} was edited, and was kept; it does not install {requirement}"


def _plan_gitlab(
    plan: JobPlan, files: CiFiles, render: _Render, default_branch: str
) -> list[tuple[_OwnJob, str]]:
    """Append to the file, which leaves every byte of it as it is."""
    old = files.read(GITLAB_FILE) or ""
    around = split_around_block(old)
    own_file = parse_ci_file(old if around is None else "".join(around))
    if around is None and _runs_bot((own_file or {}).values()):
        return [(_OwnJob(GITLAB_FILE, CheckName()), "bot")]
    try:
        pipeline = read_pipeline(files, old if around is None else "".join(around))
        if around is None and _runs_bot(pipeline.data.values()):
            return [(_OwnJob(GITLAB_FILE, CheckName()), "bot")]
        placement = place_jobs(pipeline, default_branch)
        body = render("gitlab.yml", placement=placement)
        text = _with_block(around or (_with_gap(old), ""), body, old)
        jobs = parse_ci_file(body) or {}
        if taken := sorted(pipeline.data.keys() & jobs.keys()):
            raise UnclearPipeline(f"it has a different job with the name {taken[0]}")
        if parse_ci_file(text) != (own_file or {}) | jobs:
            raise UnclearPipeline("text at its end would change its meaning")
    except (UnclearPipeline, RecursionError) as reason:
        if around is not None and (earlier := _earlier_placement(old)):
            _set_gitlab_text(
                plan,
                old,
                _with_block(around, render("gitlab.yml", placement=earlier), old),
                earlier,
            )
            return []
        plan.printed[GITLAB_FILE] = render("gitlab.yml")
        plan.notes.append(
            f"no jobs can be appended to {GITLAB_FILE}: {reason}. Give those below a stage of "
            "yours, and let the check run in the same kind of pipeline as your tests"
        )
        return []
    _set_gitlab_text(plan, old, text, placement)
    return []


def _earlier_placement(text: str) -> Placement | None:
    """Our jobs are there already, so an upgrade adds nothing if they keep their place."""
    jobs = parse_ci_file(text)
    stages = field_values(jobs, "update-packages.stage", "check-packages.stage")
    if len(stages) != 2:
        return None
    conditions = tuple(field_values(jobs, "check-packages.rules.*.if"))
    return Placement(str(stages[0]), str(stages[1]), conditions)


def _set_gitlab_text(plan: JobPlan, old: str, text: str, placement: Placement) -> None:
    plan.texts[GITLAB_FILE] = text
    if text != old:
        is_upgrade = has_mark(old) and SCHEDULE_VARIABLE not in old
        plan.notes += _schedule_notes(placement, is_upgrade=is_upgrade)


def _runs_bot(jobs: Any) -> bool:
    return runs_command(field_values(list(jobs), "*.script", "*.before_script"), "bot")


def _with_gap(text: str) -> str:
    """A blank line would become part of a final block scalar that keeps its line ends."""
    line_end = "\r\n" if "\r\n" in text else "\n"
    ended = text if not text or text.endswith("\n") else text + line_end
    return ended if not text or "|+" in text or ">+" in text else ended + line_end


def _schedule_notes(placement: Placement, *, is_upgrade: bool) -> Iterator[str]:
    described = f'$CI_PIPELINE_SCHEDULE_DESCRIPTION == "{SCHEDULE_DESCRIPTION}"'
    condition = f'{described} || ${SCHEDULE_VARIABLE} == "true"'
    if is_upgrade:
        yield (
            f'the bot runs only if your schedule has the description "{SCHEDULE_DESCRIPTION}" '
            f"or the variable {SCHEDULE_VARIABLE}=true"
        )
    if placement.blocks_schedules:
        yield f"your workflow rules allow no schedule; add a rule `if: {condition}`"
    if names := placement.scheduled_jobs:
        yield (
            f"the schedule may also start {abbreviate_names(names, most=5)}; to prevent that, "
            f"give each a first rule `{{if: {condition}, when: never}}`"
        )
