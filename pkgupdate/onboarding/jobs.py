"""Plan the CI files: the scheduled job, and the check for pull requests."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from importlib.resources import files
from pathlib import Path
from string import Template
from typing import Any, Final, NamedTuple

import yaml

from pkgupdate.onboarding.generated import has_mark, marked, split_around_block
from pkgupdate.onboarding.requirement import is_pinned, pinned_version
from pkgupdate.upstream.hosts import GITLAB, GITLAB_FILE, HOSTS
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.regex import regex


class Program(NamedTuple):
    """How CI installs a program. names: any of them in a job shows that it does."""

    action: str
    conda_package: str
    names: tuple[str, ...]


PROGRAMS: Final = {
    "helm": Program("azure/setup-helm@v4", "kubernetes-helm", ("helm",)),
    "oras": Program("oras-project/setup-oras@v1", "oras", ("oras",)),
    # kustomize has no action from its makers, and `kubectl kustomize` builds as well.
    "kustomize": Program("azure/setup-kubectl@v4", "kustomize", ("kustomize", "kubectl")),
}
_USES_ACTION: Final = regex(r"uses: *\S*/pkgupdate\b")
_RUNS_BOT: Final = regex(rf"pkgupdate(?:\.pyz)? bot\b|update_packages\.py|{_USES_ACTION.pattern}")
_RUNS_CHECK: Final = regex(r"pkgupdate(?:\.pyz)? check\b")
_WORKFLOWS: Final = (
    ("package-updates.yml", "actions-updates.yml", _RUNS_BOT),
    ("package-check.yml", "actions-check.yml", _RUNS_CHECK),
)
_BUILD_OPTION: Final = " --build"
_MERGE_REQUEST_RULE: Final = '  rules:\n    - if: $CI_PIPELINE_SOURCE == "merge_request_event"'
_MERGE_REQUESTS: Final = regex(r"(?i)merge_request_event|merge_requests|MergeRequest-Pipelines")


@dataclass
class JobPlan:
    """texts: the new content by path. notes: for the user."""

    texts: dict[str, str] = field(default_factory=dict)
    notes: list[str] = field(default_factory=list)


class _Template(Template):
    delimiter = "%"  # the jobs are full of `$`


def render_template(name: str, requirement: str, programs: Sequence[str], **more: str) -> str:
    """Fill in a file of `templates/`. A line that ends up empty is dropped."""
    tools = [PROGRAMS[program] for program in programs]
    builders = [PROGRAMS[program] for program in programs if program == "kustomize"]
    values = {
        "build_step": "\n".join(f"      - uses: {tool.action}" for tool in builders),
        "check_packages": " ".join(["python=3.13", "pip", *(t.conda_package for t in builders)]),
        "build_option": _BUILD_OPTION,
        "requirement": requirement,
        "program_steps": "\n".join(f"      - uses: {tool.action}" for tool in tools),
        "conda_packages": " ".join(["python=3.13", "pip", *(t.conda_package for t in tools)]),
        "stage": "test",
        "default_branch": '"main"',
        "check_rules": _MERGE_REQUEST_RULE,
    }
    template = (files(__package__) / "templates" / name).read_text(encoding="utf-8")
    lines = ((line, _Template(line).substitute(values | more)) for line in plain_lines(template))
    return "".join(f"{filled}\n" for line, filled in lines if filled or not line)


def existing_jobs(top: Path, host: str) -> dict[str, str]:
    """Read the files in which the host looks for jobs."""
    if host == GITLAB.name:
        paths = [top / GITLAB_FILE, *sorted(top.glob(".gitlab/**/*.y*ml"))]
    else:
        paths = sorted((top / _workflow_folder(top, host)).glob("*.y*ml"))
    return {
        path.relative_to(top).as_posix(): path.read_bytes().decode("utf-8", "surrogateescape")
        for path in paths
        if path.is_file()
    }


def plan_jobs(
    top: Path, host: str, requirement: str, programs: Sequence[str], *, default_branch: str = "main"
) -> JobPlan:
    """Plan the files. Jobs that a person wrote or edited stay as they are."""
    existing, plan = existing_jobs(top, host), JobPlan()
    option = _build_option(requirement, "".join(existing.values()))
    if host == GITLAB.name:
        _plan_gitlab(plan, existing, requirement, programs, option)
    else:
        folder = _workflow_folder(top, host)
        for name, template, runs_command in _WORKFLOWS:
            path = f"{folder}/{name}"
            own = [other for other, text in existing.items() if runs_command.search(text)]
            around = split_around_block(existing.get(path, ""))
            if around is None and own:
                needed = programs if runs_command is _RUNS_BOT else ()
                plan.notes += _kept_job_notes(own[0], existing, requirement, needed)
            elif around is None and path in existing:
                plan.notes.append(f"{path} does not run pkgupdate; rename it, and run setup again")
            else:
                branch = json.dumps(default_branch)
                body = render_template(
                    template, requirement, programs, default_branch=branch, build_option=option
                )
                plan.texts[path] = _with_block(around or ("", ""), body, existing.get(path, ""))
    plan.texts = {path: text for path, text in plan.texts.items() if text != existing.get(path)}
    if plan.texts and not option and "kustomize" in programs:
        plan.notes.append(
            "the check cannot test builds with this pkgupdate; give --install-from a newer one"
        )
    return plan


def _build_option(requirement: str, jobs: str) -> str:
    """The jobs keep their pin, and 0.6 would fail on `check --build`."""
    if version := pinned_version(requirement):
        return _BUILD_OPTION if version >= (0, 7) else ""
    is_earlier_pin = is_pinned(requirement) and requirement in jobs
    return "" if is_earlier_pin and f"check{_BUILD_OPTION}" not in jobs else _BUILD_OPTION


def _workflow_folder(top: Path, host: str) -> str:
    folders = HOSTS[host].ci.workflow_folders
    return next((folder for folder in folders if (top / folder).is_dir()), folders[-1])


def _with_block(around: tuple[str, str], body: str, old: str) -> str:
    block = marked(body).replace("\n", "\r\n" if "\r\n" in old else "\n")
    return block.join(around)


def _kept_job_notes(
    path: str, existing: Mapping[str, str], requirement: str, programs: Sequence[str]
) -> Iterator[str]:
    """Say only what the team's own version lacks."""
    text = existing[path]
    if _USES_ACTION.search(text):
        return  # the action installs pkgupdate and the programs
    for program in programs:
        if not any(name in text for name in PROGRAMS[program].names):
            yield f"{path} is your own version, and was kept; make sure that it has {program}"
    if has_mark(text) and requirement not in text:
        yield f"{path} was edited, and was kept; it does not install {requirement}"


def _plan_gitlab(
    plan: JobPlan,
    existing: Mapping[str, str],
    requirement: str,
    programs: Sequence[str],
    build_option: str,
) -> None:
    """Append to the file, which leaves every byte of it as it is."""
    old = existing.get(GITLAB_FILE, "")
    around = split_around_block(old)
    own = [path for path, text in existing.items() if _RUNS_BOT.search(text)]
    if around is None and own:
        plan.notes += _kept_job_notes(own[0], existing, requirement, programs)
        return
    line_end = "\r\n" if "\r\n" in old else "\n"
    before = old + line_end * (1 if old.endswith("\n") else 2) if old else ""
    around = around or (before, "")
    teams_text = "".join(around)
    pipeline = _read_pipeline(teams_text)
    included = [_read_pipeline(text) or {} for path, text in existing.items() if path in teams_text]
    # With a job for merge requests, "Pipelines must succeed" would ignore the branch's pipeline.
    # Without rules, our check runs in the pipelines that the team has already.
    has_own_kind = bool(pipeline) and (
        "workflow" in (pipeline or {}) or not _MERGE_REQUESTS.search(teams_text)
    )
    body = render_template(
        "gitlab.yml",
        requirement,
        programs,
        stage=_stage([pipeline or {}, *included]),
        build_option=build_option,
        check_rules="" if has_own_kind else _MERGE_REQUEST_RULE,
    )
    text = _with_block(around, body, old)
    jobs = _read_pipeline(body) or {}
    if pipeline is None or pipeline.keys() & jobs.keys() or _read_pipeline(text) != pipeline | jobs:
        plan.notes.append(f"no jobs can be appended to {GITLAB_FILE}; add those of docs/ci.md")
        return
    plan.texts[GITLAB_FILE] = text
    if pipeline and not has_mark(old):
        plan.notes.append(
            f"a schedule also starts your other jobs in {GITLAB_FILE}, unless their rules exclude "
            "it; if you have workflow rules, they must allow it"
        )


def _read_pipeline(text: str) -> dict[str, Any] | None:
    """Return the last document, which follows a `spec` header; None if it is not a mapping."""
    try:
        # This loader keeps every scalar a string, and accepts GitLab's tag `!reference`.
        documents = list(yaml.load_all(text, yaml.BaseLoader))
    except (yaml.YAMLError, RecursionError):
        return None
    pipeline = (documents[-1] if documents else None) or {}
    return pipeline if isinstance(pipeline, dict) else None


def _stage(pipelines: Sequence[Mapping[str, Any]]) -> str:
    """A stage that is not listed breaks the pipeline, and one with only `.pre` never starts."""
    lists = (pipeline.get("stages") for pipeline in pipelines)
    listed: list[object] = next((stages for stages in lists if isinstance(stages, list)), [])
    stages = [stage for stage in listed if isinstance(stage, str) and not stage.startswith(".")]
    return json.dumps(stages[0]) if stages and "test" not in stages else "test"
