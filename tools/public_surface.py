"""Print the public surface of the installed pkgupdate, one fact per line.

    python tools/public_surface.py CHECKOUT > testdata/releases/surface.txt

A later release may add lines. It loses one only with an upgrade step in the changelog.
"""

import inspect
import json
import re
import runpy
import sys
from collections.abc import Iterator
from pathlib import Path
from pkgutil import resolve_name
from typing import Any

import yaml


def surface(checkout: Path) -> set[str]:
    """Collect all facts about the release in a checkout."""
    from pkgupdate.cli.app import build_root_command

    facts = set(_command(build_root_command(), "pkgupdate"))
    codes = runpy.run_path(str(checkout / "tests/docs/error_codes.py"))["codes_in_program"]()
    facts |= {f"error {code}" for code in codes}
    errors = (checkout / "docs/errors.md").read_text()
    facts |= {f"exit {code}" for code in re.findall(r"(?m)^\| (\d+) \|", errors)}
    action = yaml.safe_load((checkout / "action.yml").read_text())
    facts |= {
        f"action {key} {name}" for key in ("inputs", "outputs") for name in action.get(key, ())
    }
    for file in checkout.glob("pkgupdate/**/schemas/*.json"):
        schema = json.loads(file.read_text())
        facts.update(_schema(schema, schema, f"json {file.stem}"))
    pages = [page.read_text() for page in (checkout / "README.md", *checkout.glob("docs/*.md"))]
    about_python = "\n".join(text for text in pages if re.search("(from|import) pkgupdate", text))
    words = _words_in_code(about_python)
    for name in _python_names(about_python):
        facts.update(fact for fact in python_facts(name) if _is_documented(fact, words))
    return facts


def _words_in_code(markdown: str) -> set[str]:
    code = re.findall(r"(?s)```.*?```|`[^`\n]+`", markdown)
    return set(re.findall(r"\w+", " ".join(code)))


def _is_documented(fact: str, words: set[str]) -> bool:
    """Every exported name is. Of its parameters and members, only those that the manual names."""
    _, _, *detail = fact.split()
    return not detail or detail[-1].partition("=")[0] in words


def python_facts(name: str) -> Iterator[str]:
    """Describe a Python name: its parameters with their positions, and its members."""
    value = resolve_name(name)
    yield f"python {name}"
    if not getattr(value, "__module__", "").startswith("pkgupdate") or not callable(value):
        return
    if members := getattr(value, "__members__", None):
        yield from (f"python {name} {key}={member.value}" for key, member in members.items())
        return
    for position, parameter in enumerate(inspect.signature(value).parameters.values()):
        yield f"python {name} parameter {parameter.name}"
        if parameter.kind is parameter.POSITIONAL_OR_KEYWORD:
            yield f"python {name} position {position} {parameter.name}"
        if parameter.default is not parameter.empty:
            yield f"python {name} optional {parameter.name}"
    for member in vars(value) if inspect.isclass(value) else ():
        if not member.startswith("_"):
            yield f"python {name} member {member}"


def _python_names(markdown: str) -> Iterator[str]:
    for module in ("pkgupdate", "pkgupdate.patch"):
        yield from (f"{module}.{name}" for name in resolve_name(module).__all__)
    for module, names in re.findall(r"from (pkgupdate[\w.]*) import ([\w, ]+)", markdown):
        yield from (f"{module}.{name.strip()}" for name in names.split(","))


def _command(command: Any, name: str) -> Iterator[str]:
    context = command.context_class(command)
    yield f"command {name}"
    parameters = command.get_params(context)
    options = [word for p in parameters for word in (*p.opts, *p.secondary_opts)]
    yield from (f"command {name} {word}" for word in options if word.startswith("-"))
    for child in command.list_commands(context) if hasattr(command, "list_commands") else ():
        yield from _command(command.get_command(context, child), f"{name} {child}")


def _schema(node: Any, root: Any, path: str, seen: tuple[str, ...] = ()) -> Iterator[str]:
    if not isinstance(node, dict):
        return
    if (ref := node.get("$ref", "")).startswith("#/$defs/") and ref not in seen:
        yield from _schema(root["$defs"][ref.rpartition("/")[2]], root, path, (*seen, ref))
    yield from (f"{path} = {value}" for value in node.get("enum", ()))
    for key, child in node.get("properties", {}).items():
        yield f"{path}.{key}"
        yield from _schema(child, root, f"{path}.{key}", seen)
    variants = [child for key in ("oneOf", "anyOf", "allOf") for child in node.get(key, ())]
    for child in (node.get("items"), *variants):
        yield from _schema(child, root, path, seen)


if __name__ == "__main__":
    print(*sorted(surface(Path(sys.argv[1]))), sep="\n")
