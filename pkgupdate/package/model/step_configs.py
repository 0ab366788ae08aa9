"""Find the config of a pipeline's step among the files of a package.

    the step has     its config files
    `configMap`      none
    `configPath`     that file, even if it is missing
    `configRef`      the files with a matching resource; without one, those that cannot be read

In a clone that is not unlocked, any encrypted file may hold the referenced resource.
"""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress

from pkgupdate.document.stream import shared_stream
from pkgupdate.document.values import Value
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile.functions import config_strings
from pkgupdate.kptfile.steps import PipelineStep, read_steps
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.sources import PackageTexts
from pkgupdate.secrets.encryption import is_encrypted


def steps_of(
    files: PackageTexts, kptfile: str, sections: Iterable[str] = ("mutators",)
) -> list[PipelineStep]:
    """Return the steps of one Kptfile; none if it is missing or is not valid YAML."""
    return read_steps(kptfile, next(_documents(files, kptfile), None), sections)


def config_documents(step: PipelineStep, files: PackageTexts) -> list[tuple[str, Value]]:
    """Return the file and data of each document that a step references. kpt needs exactly one."""
    name = step.config_reference.get("name", "")
    configs: list[tuple[str, Value]] = []
    for path in _searched_files(step, files):
        if name in (files.text(path) or ""):  # spares parsing the other files
            configs += ((path, d) for d in _documents(files, path) if step.matches_config(d))
    return configs


def config_values(step: PipelineStep, files: PackageTexts) -> Mapping[str, str]:
    """Return the entries of a config that is a ConfigMap; none if it is missing or ambiguous."""
    if not step.has_external_config:
        return step.inline_config or {}
    match config_documents(step, files):
        case [(_, dict() as config)]:
            return config_strings(config.get("data"))
    return {}


def config_paths(steps: Iterable[PipelineStep], files: PackageTexts) -> set[str]:
    """Return the files that hold the steps' configs, or may hold them."""
    paths: set[str] = set()
    for step in steps:
        if not step.config_reference:
            paths.update(_searched_files(step, files))
        elif configs := config_documents(step, files):
            paths.update(path for path, _ in configs)
        else:
            paths.update(p for p in _searched_files(step, files) if _is_unreadable(files.text(p)))
    return paths


def config_only_paths(steps: Iterable[PipelineStep], files: PackageTexts) -> set[str]:
    """Return the files that hold a step's config, and no other resource."""
    paths: set[str] = set()
    for step in steps:
        if step.config_reference:
            holders = (path for path, _ in config_documents(step, files))
            paths.update(path for path in holders if len([*_documents(files, path)]) == 1)
        elif step.config_file:
            paths.add(step.config_file)
    return paths


def _searched_files(step: PipelineStep, files: PackageTexts) -> list[str]:
    if not step.config_reference:  # spares listing the package
        return [step.config_file] if step.config_file else []
    paths = files.paths
    manifests = (path for path in paths if file_type(path) in (Route.RESOURCES, Route.JSON))
    return sorted(path for path in manifests if step.may_have_config_in(path, paths))


def _is_unreadable(text: str | None) -> bool:
    return text is None or is_encrypted(text)


def _documents(files: PackageTexts, path: str) -> Iterator[Value]:
    with suppress(DocumentError):  # the checks report a broken file
        parts = shared_stream(files.text(path) or "", path).parts
        yield from (part.document.data for part in parts if not part.is_empty)
