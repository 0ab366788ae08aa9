"""Find the reasons for which kpt rejects a Kptfile.

    >>> def check(step):
    ...     kptfile = {"apiVersion": "kpt.dev/v1", "pipeline": {"mutators": [step]}}
    ...     for problem in kptfile_problems(kptfile, exists=lambda path: path == "a.yaml"):
    ...         print(problem.message.partition(": ")[2])
    >>> check({"image": "set-labels:v1", "configPath": "a.yaml"})
    >>> check({"image": "set-labels:v1", "configPath": "b.yaml"})
    configPath b.yaml does not exist

A merge can combine the fields of two valid steps into an invalid one:

    >>> check({"image": "set-labels:v1", "configPath": "a.yaml", "configMap": {"a": "b"}})
    configMap and configPath are mutually exclusive
"""

from collections.abc import Callable, Iterable, Iterator, Mapping
from difflib import get_close_matches
from posixpath import normpath
from typing import Any, Final, Literal, NamedTuple

from pkgupdate.document.stream import Stream
from pkgupdate.document.values import NULL, MaybeValue, Value, key_text
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile.function_identity import function_short_name
from pkgupdate.kptfile.functions import (
    CONFIG_FIELDS,
    CONFIG_PATHS,
    CONFIG_REFERENCES,
    SECTIONS,
    STEP_FIELDS,
    STRINGS,
    given_fields,
    pipeline_functions,
)
from pkgupdate.profiles.kpt_writes import RENDER_STATUS
from pkgupdate.references.fields import value_at_path
from pkgupdate.references.image_ref import parse_image

_KUSTOMIZE: Final = "kustomize.config.k8s.io/"

_TYPO_SIMILARITY: Final = 0.8

# The shapes are those of `StepField`. None stands for a value that is not validated.
_FUNCTION: Final = {name: field.shape for name, field in STEP_FIELDS.items()}
_GIT: Final = dict.fromkeys(("repo", "directory", "ref"), str)
_NAMED: Final = {"name": str, "namespace": str, "labels": STRINGS, "annotations": STRINGS}
_OUTSIDE_PIPELINE: Final = {
    "metadata": _NAMED,
    "upstream": {"type": str, "git": _GIT, "updateStrategy": str, "preserveExplicitNull": str},
    "upstreamLock": {"type": str, "git": {**_GIT, "commit": str}, "generic": STRINGS},
    "info": {
        **dict.fromkeys(("site", "license", "licenseFile", "description", "man"), str),
        "emails": [str],
        "keywords": [str],
        "readinessGates": [{"conditionType": str}],
    },
    "inventory": {**_NAMED, "inventoryID": str},
    "status": {
        "conditions": [dict.fromkeys(("type", "status", "reason", "message"), str)],
        RENDER_STATUS.text: None,
    },
}
_UNRELEASED: Final = {("upstream", "ref"): dict, ("upstream", "preserveNulls"): object}
"""Fields of kpt's newest source, with their types. A `ref` that is no map belongs in `git`."""
_KPTFILE: Final = {
    **dict.fromkeys(("apiVersion", "kind", *_OUTSIDE_PIPELINE)),
    "pipeline": {section: [None] for section in SECTIONS},
}


class Problem(NamedTuple):
    """A validation error. `section` and `position` locate its function, if it has one.

    may_be_new: the field is unknown but looks like no typo, so a newer kpt may have added it.
    """

    message: str
    kind: Literal["invalid", "unknown-field", "config-clash", "outside-pipeline"] = "invalid"
    section: str = ""
    position: int = 0
    may_be_new: bool = False


def kptfile_problems(
    kptfile: MaybeValue,
    exists: Callable[[str], bool],
    *,
    read: Callable[[str], str | None] = lambda path: None,
) -> Iterator[Problem]:
    """Validate a Kptfile's data.

    exists: tests a path relative to the package.
    read: returns the text of a config file, or None to leave its content unchecked.
    """
    if not isinstance(kptfile, dict):
        return
    if (version := key_text(kptfile.get("apiVersion", ""))) != "kpt.dev/v1":
        yield Problem(f"apiVersion is {version or 'missing'}, but kpt requires kpt.dev/v1")
        return  # another version has other fields
    yield from _shape_problems(kptfile, _KPTFILE, "the Kptfile")
    for name, shape in _OUTSIDE_PIPELINE.items():
        for problem in _shape_problems(kptfile.get(name, NULL), shape, name):
            yield problem._replace(kind="outside-pipeline")
    for section in SECTIONS:
        for position, function in enumerate(pipeline_functions(kptfile, section)):
            label = f"pipeline.{section} {function_short_name(function) or position}"
            for problem in _function_problems(function, exists, read):
                message = f"{label}: {problem.message}"
                yield problem._replace(message=message, section=section, position=position)


def _function_problems(
    function: Value, exists: Callable[[str], bool], read: Callable[[str], str | None]
) -> Iterator[Problem]:
    if not isinstance(function, dict):
        yield Problem("a function must be a map")
        return
    given = given_fields(function)
    configs = [key for key in CONFIG_FIELDS if key in given]
    if len(configs) > 1:
        yield Problem(f"{' and '.join(configs)} are mutually exclusive", "config-clash")
        return
    yield from _shape_problems(function, _FUNCTION, "the function")
    if ("image" in given) == ("exec" in given):
        yield Problem("exactly one of image and exec is required")
    elif "image" in given and not parse_image(given["image"]):
        yield Problem("image is not a valid image reference")
    yield from map(Problem, _config_problems(given, exists, read))


def _config_problems(
    given: Mapping[Value, Value], exists: Callable[[str], bool], read: Callable[[str], str | None]
) -> Iterator[str]:
    for field in CONFIG_REFERENCES:
        reference = given.get(field)
        if isinstance(reference, dict) and not (reference.get("kind") and reference.get("name")):
            yield f"{field} needs a kind and a name"
    for field in CONFIG_PATHS:
        path = given.get(field)
        if not isinstance(path, str):
            continue
        if path.startswith("/") or ".." in normpath(path):
            yield f"{field} {path} is outside the package"
        elif not exists(normpath(path)):
            yield f"{field} {path} does not exist"
        elif (text := read(normpath(path))) is not None:
            yield from (f"{field} {path} {flaw}" for flaw in _config_file_flaws(text))


def _config_file_flaws(text: str) -> Iterator[str]:
    """Check that a config file holds exactly one KRM resource, as kpt does."""
    try:
        documents = [part.document.data for part in Stream(text).parts if not part.is_empty]
    except DocumentError:  # the file's own syntax check reports this, with the line
        return
    if len(documents) != 1:
        yield f"has {len(documents)} documents, but a function config must be one"
        return
    config = documents[0]
    if str(value_at_path(config, "apiVersion")).startswith(_KUSTOMIZE):  # kpt requires no name
        return
    for field in ("apiVersion", "kind", "metadata.name"):
        if value_at_path(config, field) in (None, NULL, ""):
            yield f"has no {field}"


def _shape_problems(value: Value, shape: Any, name: str) -> Iterator[Problem]:
    if shape is None or value == NULL:
        return
    if isinstance(value, list) and isinstance(shape, list):
        for item in value:
            yield from _shape_problems(item, shape[0], f"an item of {name}")
    elif isinstance(value, dict) and isinstance(shape, dict):
        for key, item in zip(map(key_text, value), value.values(), strict=True):
            if key in shape or "*" in shape:
                yield from _shape_problems(item, shape.get(key, str), key)
            elif isinstance(item, _UNRELEASED.get((name, key), ())):
                message = f"{name} has the unknown field {key!r}"
                yield Problem(message, "unknown-field", may_be_new=True)
            else:
                yield _unknown_field_problem(key, shape, name)
    elif isinstance(shape, list):
        yield Problem(f"{name} must be a list")
    elif isinstance(shape, dict):
        yield Problem(f"{name} must be a map")
    elif isinstance(value, dict | list):  # kpt reads any other scalar as a string
        yield Problem(f"{name} must be a string")


def _unknown_field_problem(key: str, siblings: Iterable[str], parent: str) -> Problem:
    """Distinguish a misspelled or misplaced field from one that kpt may have added."""
    message = f"{parent} has the unknown field {key!r}"
    by_lower_case = {sibling.lower(): sibling for sibling in siblings}
    if near := get_close_matches(key.lower(), by_lower_case, 1, _TYPO_SIMILARITY):
        return Problem(f"{message}; did you mean {by_lower_case[near[0]]!r}?", "unknown-field")
    if key in (*_field_names([_KPTFILE, _OUTSIDE_PIPELINE, _FUNCTION]), *CONFIG_FIELDS):
        return Problem(f"{message}, which belongs elsewhere", "unknown-field")
    return Problem(message, "unknown-field", may_be_new=True)


def _field_names(shape: Any) -> Iterator[str]:
    if isinstance(shape, dict):
        yield from shape
        shape = list(shape.values())
    if isinstance(shape, list):
        for inner in shape:
            yield from _field_names(inner)
