"""Find out from a repository's files whether anything will check a pull request.

The bot's own job does not, since only a schedule or a push to the default branch starts it. A file
that cannot be understood counts as a check.
"""

from collections.abc import Callable, Iterable, Mapping
from fnmatch import fnmatchcase
from posixpath import dirname
from typing import Any, Final

from pkgupdate.bot.ci_syntax import parse_ci_file, runs_command
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.references.fields import field_values
from pkgupdate.upstream.hosts import GITEA, GITLAB_FILE
from pkgupdate.verdict.tool_files import CI, steered_by

_INCLUDED_ONLY: Final = (".github/actions/*", ".gitlab/ci/*", "action.y*ml")
"""These run only if another file says so."""
_GITLAB_SETTINGS: Final = ("default", "stages", "variables", "workflow", "image", "cache")


def has_checks(paths: Iterable[str], read: Callable[[str], bytes], base: str) -> bool:
    """Return whether the files of the branch `base` start a check for an update of it."""
    for path in paths:
        if steered_by(path) != CI or any(fnmatchcase(path, glob) for glob in _INCLUDED_ONLY):
            continue
        is_workflow = dirname(path) in GITEA.ci.workflow_folders
        if is_workflow and not path.endswith((".yml", ".yaml")):
            continue
        if not (is_workflow or path == GITLAB_FILE):
            return True  # the file of a different CI system
        data = parse_ci_file(decode_lenient(read(path)))
        if data is None:
            return True
        if _starts_for_updates(data, base) if is_workflow else _has_other_job(data):
            return True
    return False


def _starts_for_updates(workflow: Mapping[Any, Any], base: str) -> bool:
    events = workflow.get("on", workflow.get(True))  # YAML 1.1 reads `on` as a boolean
    names = [events] if isinstance(events, str) else events
    if not isinstance(names, list | dict):
        return True
    if "pull_request" in names or "pull_request_target" in names:
        return True
    if "push" not in names:
        return False
    filters = events["push"] if isinstance(events, dict) else None
    return not isinstance(filters, dict) or _allows_other_branches(filters, base)


def _allows_other_branches(filters: Mapping[Any, Any], base: str) -> bool:
    if "branches" in filters:
        return filters["branches"] not in (base, [base])
    is_for_tags = "tags" in filters or "tags-ignore" in filters
    return "branches-ignore" in filters or not is_for_tags


def _has_other_job(pipeline: Mapping[Any, Any]) -> bool:
    """`include` counts as a job, since it may bring some."""
    for name, job in pipeline.items():
        is_job = name not in _GITLAB_SETTINGS and not str(name).startswith(".")
        if is_job and not runs_command(field_values(job, "script"), "bot"):
            return True
    return False
