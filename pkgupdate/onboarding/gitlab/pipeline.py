"""Assemble a pipeline from `.gitlab-ci.yml` and its local includes, as GitLab does."""

import re
from collections.abc import Iterator, Mapping
from posixpath import normpath
from typing import Any, Final, NamedTuple

from pkgupdate.bot.ci_syntax import Reference, parse_ci_file
from pkgupdate.onboarding.ci_files import CiFiles
from pkgupdate.upstream.hosts import GITLAB_FILE

EDGE_STAGES: Final = (".pre", ".post")
"""They always exist, and their jobs alone make no pipeline."""
_DEFAULT_STAGES: Final = ("build", "test", "deploy")
_KEYWORDS: Final = (
    *("default", "include", "stages", "types", "variables", "workflow", "spec"),
    *("image", "services", "cache", "before_script", "after_script"),
)
_MAX_INCLUDES: Final = 150
_MAX_NESTING: Final = 11
"""GitLab's own limit for `extends`."""
_MAX_ITEMS: Final = 10_000


class UnclearPipeline(Exception):
    """We cannot know what an addition would do. The message says why."""


class Pipeline(NamedTuple):
    """The merged configuration. conditional: the keys from includes that have `rules`."""

    data: Mapping[str, Any]
    conditional: frozenset[str] = frozenset()

    @property
    def stages(self) -> list[str]:
        """The stages whose jobs can start a pipeline."""
        listed = self.flattened(self.data.get("stages", self.data.get("types")))
        return [str(stage) for stage in listed or _DEFAULT_STAGES if stage not in EDGE_STAGES]

    @property
    def workflow_rules(self) -> list[Any]:
        """The rules that decide whether there is a pipeline at all."""
        workflow = self._resolved(self.data.get("workflow"))
        return self.flattened(workflow.get("rules")) if isinstance(workflow, dict) else []

    def jobs(self) -> dict[str, dict[str, Any]]:
        """Return the jobs with what they extend."""
        names = (name for name in self.data if name not in _KEYWORDS and name[:1] != ".")
        return {name: self._extended(name, 0) for name in names}

    def flattened(self, value: Any) -> list[Any]:
        """Return the items of a list that may contain lists and references."""
        items: list[Any] = []
        pending = [] if value is None else [value]
        for _ in range(_MAX_ITEMS):
            if not pending:
                return items
            item = self._resolved(pending.pop())
            if isinstance(item, list):
                pending += reversed(item)
            else:
                items.append(item)
        raise UnclearPipeline("a list is too long, or refers to itself")

    def _resolved(self, value: Any) -> Any:
        for _ in range(_MAX_NESTING):
            if not isinstance(value, Reference):
                return value
            name, *keys = value or ("",)
            target = self._extended(name, 0) if name not in _KEYWORDS else self.data.get(name)
            for key in keys:
                target = target.get(key) if isinstance(target, dict) else None
            if target is None:
                raise UnclearPipeline(f"the reference to {'.'.join(value)} has no target")
            value = target
        raise UnclearPipeline("references are nested too deeply")

    def _extended(self, name: str, depth: int) -> Any:
        job = self.data.get(name)
        if name[:1] == "." and isinstance(job, list):
            return job
        if not isinstance(job, dict) or depth > _MAX_NESTING:
            raise UnclearPipeline(f"{name} is not a job that can be read")
        parents = job.get("extends") or []
        merged: dict[str, Any] = {}
        for parent in parents if isinstance(parents, list) else [parents]:
            merged = _merged(merged, self._extended(str(parent), depth + 1))
        return _merged(merged, job)


def read_pipeline(files: CiFiles, main_text: str) -> Pipeline:
    """Read the pipeline, given the text of its main file. Raises UnclearPipeline."""
    seen: set[str] = set()
    conditional: set[str] = set()

    def read(path: str, text: str | None, *, has_rules: bool) -> dict[str, Any]:
        seen.add(path)
        parsed = None if text is None else parse_ci_file(text)
        if parsed is None or len(seen) > _MAX_INCLUDES:
            raise UnclearPipeline(
                f"{path} is missing, is too large, refers to itself or is not a pipeline"
            )
        own = {str(key): value for key, value in parsed.items()}
        conditional.update(own if has_rules else ())
        merged: dict[str, Any] = {}
        for included, is_conditional in _local_includes(own.get("include"), files):
            if included not in seen:
                data = read(included, files.read(included), has_rules=has_rules or is_conditional)
                merged = _merged(merged, data)
        return dict(_merged(merged, own))

    pipeline = Pipeline(read(GITLAB_FILE, main_text, has_rules=False), frozenset(conditional))
    if keys := sorted(pipeline.conditional & {"stages", "workflow"}):
        raise UnclearPipeline(f"`{keys[0]}` comes from an include with rules")
    if any("$[[" in word for word in (*pipeline.stages, *pipeline.data)):
        raise UnclearPipeline("a stage or a job is named by an input")
    return pipeline


def _local_includes(include: Any, files: CiFiles) -> Iterator[tuple[str, bool]]:
    """Yield each path, and whether it has rules."""
    for entry in filter(None, include if isinstance(include, list) else [include]):
        fields = entry if isinstance(entry, dict) else {"local": entry}
        path = fields.get("local")
        if not isinstance(path, str) or "://" in path or "$" in path:
            kinds = ("template", "component", "project", "remote", "local")
            kind = next((kind for kind in kinds if kind in fields), "file")
            what = "file" if kind == "local" else kind
            raise UnclearPipeline(f"it includes a {what} that this repository does not have")
        path = normpath(f"/{path.lstrip('/')}").lstrip("/")
        for match in _matching(path, files) if "*" in path else [path]:
            yield match, "rules" in fields


def _matching(pattern: str, files: CiFiles) -> list[str]:
    """In GitLab's wildcards, only `**` matches a slash."""
    expression = re.escape(pattern).replace(r"\*\*", ".*").replace(r"\*", "[^/]*")
    folder = pattern.partition("*")[0].rpartition("/")[0]
    return [path for path in files.below(folder) if re.fullmatch(expression, path)]


def _merged(base: Any, override: Any, depth: int = 0) -> Any:
    """Maps merge by key, and anything else is replaced. What we read lies in the first levels."""
    if not (isinstance(base, dict) and isinstance(override, dict)) or depth > 2:
        return override
    return base | {key: _merged(base.get(key), value, depth + 1) for key, value in override.items()}
