"""Which embedded strings merge by field, and which by line."""

import pytest
import yaml

from pkgupdate.document.stream import Stream
from pkgupdate.field_paths import format_path
from pkgupdate.merge.decisions import Kind, Rule
from tests.merge.helpers import Merged, merge


def embedded(text: str) -> str:
    """A document that holds a text, as PyYAML writes it."""
    return yaml.safe_dump({"text": text}, default_style="|")


def merge_embedded(original: str, upstream: str, local: str) -> tuple[Merged, str]:
    merged = merge(embedded(original), embedded(upstream), embedded(local))
    return merged, yaml.safe_load(merged.text)["text"]


BY_FIELDS = {
    "one line": ("a: 1\n", "a: 1\nb: 2\n", "a: 3\n", "a: 3\nb: 2\n"),
    "edits of one line": (
        "a: {x: 1, y: 1}\n",
        "a: {x: 2, y: 1}\n",
        "a: {x: 1, y: 2}\n",
        "a: {x: 2, y: 2}\n",
    ),
    "layout and inline comments stay": (
        "a:\n  - x\nb: 1\n",
        "a:\n  - x\n  - y\nb: 1\n",
        "# ours\na:\n- x # first\n\nb:   2\n",
        "# ours\na:\n- x # first\n- y\n\nb:   2\n",
    ),
    "several documents": (
        "---\na: 1\nb: 1\n---\nc: 1\n",
        "---\na: 2\nb: 1\n---\nc: 1\nd: 1\n",
        "---\na: 1\nb: 2\n---\nc: 1\n",
        "---\na: 2\nb: 2\n---\nc: 1\nd: 1\n",
    ),
    "a document added upstream": (
        "a: 1\nb: 1\n",
        "a: 2\nb: 1\n---\nc: 1\n",
        "a: 1\nb: 2\n",
        "a: 2\nb: 2\n---\nc: 1\n",
    ),
    "documents added on both sides": (
        "---\na: 1\nb: 1\n",
        "---\nc: 1\n---\na: 2\nb: 1\n",
        "---\na: 1\nb: 2\n---\nd: [1]\n",
        "---\nc: 1\n---\na: 2\nb: 2\n---\nd: [1]\n",
    ),
    "a document deleted on each side": (
        "a: 1\nb: 1\n---\nc: 1\n---\nd: [1]\n",
        "a: 2\nb: 1\n---\nd: [1]\n",
        "a: 1\nb: 2\n---\nc: 1\n",
        "a: 2\nb: 2\n",
    ),
    "no line end at the end": (
        "a: 1\nb: |\n  x",
        "a: 2\nb: |\n  x",
        "a: 1\nb: |\n  y",
        "a: 2\nb: |\n  y",
    ),
    "a template's values": (
        "a: ${A}\nb: '{{ .B }}'\n",
        "a: ${A}\nb: '{{ .C }}'\n",
        "a: ${X}\nb: '{{ .B }}'\n",
        "a: ${X}\nb: '{{ .C }}'\n",
    ),
    "containers of a resource": (
        "apiVersion: v1\nkind: Pod\nspec:\n  ports: [{containerPort: 53}]\n",
        "apiVersion: v1\nkind: Pod\nspec:\n  ports: [{containerPort: 53, name: dns}]\n",
        "apiVersion: v1\nkind: Pod\nspec:\n  ports: [{containerPort: 53}, {containerPort: 80}]\n",
        "apiVersion: v1\nkind: Pod\nspec:\n"
        "  ports: [{containerPort: 53, name: dns}, {containerPort: 80}]\n",
    ),
}


@pytest.mark.parametrize("name", BY_FIELDS)
def test_embedded_yaml_merges_by_field(name: str) -> None:
    *sides, expected = BY_FIELDS[name]
    merged, text = merge_embedded(*sides)
    assert merged.summaries == ["applied yaml-in-string text"]
    assert text == expected


BY_LINES = {
    "nginx": "server {\n  listen %s;\n  root /srv;\n  gzip %s;\n}\n",
    "properties": "port=%s\nhost=x\nlog=%s\n",
    "repeated key": "a: %s\nb: 1\nb: %s\n",
    "template of a key": "{{ .Name }}: %s\nb: 1\nc: %s\n",
    "variable in a key": "app-${NAME}: %s\nb: 1\nc: %s\n",
    "macro in a key": "$(NAME): %s\nb: 1\nc: %s\n",
    "template of a value": "a: {{ .A }}\nb: %s\nc: 1\nd: %s\n",
    "selector in braces": 'a: %s\nb: {job="x", y="1"}\nc: %s\n',
    "statement in a comment": "a: %s\n# {{- if .B }}\nb: 1\n# {{- end }}\nc: %s\n",
}


@pytest.mark.parametrize("name", BY_LINES)
def test_other_embedded_text_merges_by_line(name: str) -> None:
    text = BY_LINES[name]
    merged, result = merge_embedded(text % (1, 1), text % (2, 1), text % (1, 2))
    assert merged.summaries == ["applied text text"]
    assert result == text % (2, 2)


@pytest.mark.parametrize(
    ("upstream", "local"),
    [
        ("a: 2\nb: 1\n", "a: 1\nb: 2\n---\nc: 1\nd: 2\n"),
        ("a: 2\nb: 1\n", "a: 1\nb: 2\n---\nc: 1\nd: 1 # ours\n"),
        ("c: 1\nd: 1\n---\na: 2\nb: 1\n", "a: 1\nb: 2\n---\nc: 1\nd: 1\n"),
    ],
)
def test_moved_or_deleted_and_edited_documents_merge_by_line(upstream: str, local: str) -> None:
    merged, _ = merge_embedded("a: 1\nb: 1\n---\nc: 1\nd: 1\n", upstream, local)
    assert merged.summaries == ["collision text text"]


@pytest.mark.parametrize("rest", ["", "---\nz: 1\n"])
@pytest.mark.parametrize("texts", ["[d] [a] [a,b]", "[{x:1}] [{y:1}] [{z:1}]"])
def test_a_document_replaced_by_both_sides_is_not_duplicated(texts: str, rest: str) -> None:
    original, upstream, local = (f"{text}\n{rest}" for text in texts.split())
    merged, text = merge_embedded(original, upstream, local)
    assert text == upstream
    assert merged.collisions


def test_a_selector_in_braces_is_not_a_map() -> None:
    sides = ('{job="a", x="1"}', '{job="b", x="1"}', '{job="a", x="2"}')
    assert merge_embedded(*sides)[1] == sides[1]


def test_a_collision_is_named_by_its_path() -> None:
    merged, text = merge_embedded("a: {b: 1}\nc: 1\n", "a: {b: 2}\nc: 1\n", "a: {b: 3}\nc: 2\n")
    (decision,) = merged.collisions
    assert [format_path(question.path) for question in decision.questions] == ["text.a.b"]
    assert text == "a: {b: 2}\nc: 2\n"


def test_a_comment_that_both_sides_changed_is_named() -> None:
    merged, text = merge_embedded("a: 1 # x\nb: 1\n", "a: 1 # y\nb: 2\n", "a: 1 # z\nb: 1\n")
    (decision,) = merged.decisions
    assert decision.kind is Kind.APPLIED
    places = {format_path(place.path): place.kind for place in decision.places}
    assert places == {"text.a": Kind.KEPT, "text.b": Kind.APPLIED}
    assert text == "a: 1 # z\nb: 2\n"


def test_embedded_text_is_atomic_under_kpt_compat() -> None:
    sides = embedded("a: 1\nb: 1\n"), embedded("a: 2\nb: 1\n"), embedded("a: 1\nb: 2\n")
    assert merge(*sides, kpt_compat=True).summaries == ["collision edit-edit text"]


def test_wrongly_joined_documents_fall_back_to_a_line_merge(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """The line end that is lost reads well, but as another value."""
    original = "a: 1\nb: 1\nc: 1\n---\nd: 1\n"
    upstream, local = original.replace("a: 1", "a: 2"), original.replace("c: 1", "c: 3")
    render = Stream.render
    monkeypatch.setattr(Stream, "render", lambda *given: render(*given).replace("1\nc", "1 c"))
    merged, text = merge_embedded(original, upstream, local)
    assert text == upstream.replace("c: 1", "c: 3")
    (decision,) = merged.decisions
    assert decision.rule is Rule.TEXT
    assert "failed verification" in decision.note


def merge_settings_file(original: str, upstream: str, local: str) -> tuple[Merged, str]:
    texts = (original, upstream, local)
    merged = merge(*(yaml.safe_dump({"settings.yaml": t}, default_style="|") for t in texts))
    return merged, yaml.safe_load(merged.text)["settings.yaml"]


@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [
        ("", "class: high", "target: nas\n#debug:\ncopies: 2", {"class": "high", "copies": 2}),
        ("", "class: high", "target: nas", {"class": "high"}),
        ("class: high", "class: low", "class: high\ntarget: nas", {"class": "low"}),
    ],
)
def test_an_empty_or_one_line_yaml_file_keeps_the_local_keys(original, upstream, local, expected):
    merged, text = merge_settings_file(original, upstream, local)
    assert yaml.safe_load(text) == expected | {"target": "nas"}
    assert ("#debug:" in text) == ("#debug:" in local)
    assert Kind.COLLISION not in {decision.kind for decision in merged.decisions}


def test_only_the_key_that_both_sides_put_in_an_empty_file_collides():
    merged, text = merge_settings_file("", "class: high", "class: low\ntarget: nas")
    assert text == "class: high\ntarget: nas"
    assert [decision.kind for decision in merged.decisions] == [Kind.COLLISION]
