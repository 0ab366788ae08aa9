"""The kpt-compatible mode, without running kpt: what it disables, and which bugs it omits."""

from pathlib import Path

import pytest

from pkgupdate import merge_package
from pkgupdate.merge import policy
from pkgupdate.merge.policy import Policy, Refinements
from tests.merge.helpers import merge, merge_kptfile


def pod(fields: str) -> str:
    return f"apiVersion: v1\nkind: Pod\nspec:\n  containers:\n  - name: c\n    {fields}\n"


CASES = {
    "positional list": ("l: [1, 2]\n", "l: [1, 2, 3]\n", "l: [0, 1, 2]\n", "l: [1, 2, 3]\n"),
    "names are not inferred": (
        "l: [{name: p, v: 1}]\n",
        "l: [{name: p, v: 1, u: 1}]\n",
        "l: [{name: p, v: 2}]\n",
        "l: [{name: p, v: 1, u: 1}]\n",
    ),
    "lines": ("a: |\n  1\n  2\n", "a: |\n  u\n  2\n", "a: |\n  1\n  l\n", "a: |\n  u\n  2\n"),
    "JSON": ("a: '[1, 2]'\n", "a: '[0, 2]'\n", "a: '[1, 3]'\n", "a: '[0, 2]'\n"),
    "local deletion": (
        "a: {x: 1, y: 1}\nb: 1\n",
        "a: {x: 2, y: 1}\nb: 1\n",
        "b: 1\n",
        "b: 1\na: {x: 2, y: 1}\n",
    ),
    "upstream deletion": ("a: {x: 1}\nb: 1\n", "b: 1\n", "a: {x: 2}\nb: 1\n", "b: 1\n"),
    "upstream deletion of a map with something new": (
        "a: {x: 1, y: {z: 1}}\nb: 1\n",
        "b: 1\n",
        "a: {x: 2, y: {z: 1, l: 1}, l: 1}\nb: 1\n",
        "a: {y: {l: 1}, l: 1}\nb: 1\n",
    ),
    "new keys at the end": (
        "a: 1\nb: 1\n",
        "a: 1\nu: 1\nb: 1\n",
        "a: 1\nb: 1\nl: 1\n",
        "a: 1\nb: 1\nl: 1\nu: 1\n",
    ),
    "order stays": (
        pod("env: [{name: a}, {name: b}]"),
        pod("env: [{name: b}, {name: a}]"),
        pod("env: [{name: a, value: x}, {name: b}]"),
        pod("env: [{name: a, value: x}, {name: b}]"),
    ),
    "an item with a different key is a different item": (
        pod("ports: [{containerPort: 1, name: p}]"),
        pod("ports: [{containerPort: 2, name: p}]"),
        pod("ports: [{containerPort: 1, name: p}]"),
        pod("ports: [{containerPort: 2, name: p}]"),
    ),
    "alternatives merge like any fields": (
        pod("env: [{name: a, value: x}]"),
        pod("env: [{name: a, valueFrom: u}]"),
        pod("env: [{name: a, value: l}]"),
        pod("env: [{name: a, valueFrom: u}]"),
    ),
    "nulls stay": ("a:\nb: 1\n", "a:\nb: 2\n", "a:\nb: 1\n", "a:\nb: 2\n"),
    "types": ("a: 1\n", "a: '1'\n", "a: 1\n", "a: '1'\n"),
}


@pytest.mark.parametrize("name", CASES)
def test_kpt_compat_gives_the_result_of_kpt(name: str) -> None:
    *sides, expected = CASES[name]
    assert merge(*sides, kpt_compat=True).text == expected


def test_kpt_compat_still_reports_collisions() -> None:
    merged = merge("l: [1]\n", "l: [2]\n", "l: [3]\n", kpt_compat=True)
    assert merged.summaries == ["collision edit-edit l"]


def test_registry_ports_are_part_of_the_name() -> None:
    def functions(tag: str, value: str) -> str:
        images = f"[{{image: 'l:5/a:{tag}', c: {value}}}, {{image: 'l:5/b:1'}}]"
        return f"kind: Kptfile\npipeline:\n  mutators: {images}\n"

    sides = functions("1", "1"), functions("2", "1"), functions("1", "2")
    assert merge_kptfile(*sides, kpt_compat=True).text == functions("2", "2")


def test_pipeline_deleted_upstream_is_deleted_whole() -> None:
    def kptfile(value: int) -> str:
        return f"kind: Kptfile\npipeline:\n  mutators: [{{image: a, c: {value}}}, {{image: b}}]\n"

    sides = kptfile(1), "kind: Kptfile\n", kptfile(2)
    assert merge_kptfile(*sides, kpt_compat=True).text == "kind: Kptfile\n"
    assert "image: a" in merge_kptfile(*sides).text


def kptfile(functions: str) -> str:
    return f"kind: Kptfile\npipeline:\n  mutators: [{functions}]\n"


def gates(items: str) -> str:
    return f"kind: Kptfile\ninfo:\n  readinessGates: [{items}]\n"


SETTER = "data: {{tag: {}}}\nmetadata: {{name: s}}\nkind: ConfigMap\napiVersion: v1\n"
REFINED: dict[str, tuple[str, str, str, str]] = {
    "pairs_items": ("list-replaced", "l: [a, b]\n", "l: [a, b, c]\n", "l: [x, y]\n"),
    "follows_names": (
        "",
        pod("ports: [{containerPort: 1, name: p}]"),
        pod("ports: [{containerPort: 2, name: p}]"),
        pod("ports: [{containerPort: 1, name: p, hostPort: 5}]"),
    ),
    "follows_contents": (
        "item-renamed",
        "apiVersion: v1\nkind: Pod\nspec: {containers: [{name: a, image: x, tty: false}]}\n",
        "apiVersion: v1\nkind: Pod\nspec: {containers: [{name: b, image: x, tty: false}]}\n",
        "apiVersion: v1\nkind: Pod\nspec: {containers: [{name: a, image: x, tty: true}]}\n",
    ),
    "matches_condition_types": (
        "",
        gates("{conditionType: a}"),
        gates("{conditionType: a}, {conditionType: b}"),
        gates("{conditionType: c, by: us}"),
    ),
    "merges_lines": (
        "text",
        "t: |\n  x 1\n  y 1\n",
        "t: |\n  x 2\n  y 1\n",
        "t: |\n  x 1\n  y 2\n",
    ),
    "merges_json": ("json", "t: '[1, 2]'\n", "t: '[0, 2]'\n", "t: '[1, 3]'\n"),
    "merges_yaml": (
        "yaml-in-string",
        "t: |\n  a: 1\n  b: 1\n",
        "t: |\n  a: 2\n  b: 1\n",
        "t: |\n  a: 1\n  b: 2\n",
    ),
    "marks_words": ("words", "t: one two three\n", "t: one two 3\n", "t: one two tree\n"),
    "splits_images": ("image-parts", "image: a/x:1\n", "image: a/x:2\n", "image: b/x:1\n"),
    "merges_comments": (
        "comment-lines",
        "# a\n# b\n# c\nx: 1\n",
        "# A\n# b\n# c\nx: 1\n",
        "# a\n# b\n# C\nx: 1\n",
    ),
    "spares_edits": ("", "a: {x: 1}\nb: 1\n", "b: 1\n", "a: {x: 2}\nb: 1\n"),
    "frees_keys": (
        "free-keys",
        "apiVersion: v1\nkind: Web\nlabels: {a: b}\n",
        "apiVersion: v1\nkind: Web\n",
        "apiVersion: v1\nkind: Web\nlabels: {a: b, c: d}\n",
    ),
    "keeps_neighbours": ("", "a: 1\nb: 1\n", "a: 1\nu: 1\nb: 1\n", "a: 2\nb: 1\n"),
    "orders_items": (
        "order",
        pod("env: [{name: a}, {name: b}]"),
        pod("env: [{name: b}, {name: a}]"),
        pod("env: [{name: a, value: x}, {name: b}]"),
    ),
    "joins_alternatives": (
        "exclusive",
        pod("env: [{name: a, value: x}]"),
        pod("env: [{name: a, valueFrom: u}]"),
        pod("env: [{name: a, value: l}]"),
    ),
    "empties_pipelines": (
        "",
        kptfile("{image: a, c: 1}, {image: b}"),
        "kind: Kptfile\n",
        kptfile("{image: a, c: 2}, {image: b}"),
    ),
    "keeps_secrets": (
        "secret",
        "kind: Secret\ndata: {a: eA==}\n",
        "kind: Secret\ndata: {a: eQ==}\n",
        "kind: Secret\ndata: {a: eg==}\n",
    ),
}
"""What each refinement does with three versions of a document, and the rule that it names."""

Files = dict[str, bytes]
WEB = "apiVersion: x.io/v1\nkind: Web\nmetadata: {name: web}\n"


def package_outcome(sides: list[Files], *, kpt_compat: bool = False) -> list[tuple[str, object]]:
    """Return the rule and file of each decision about a package, and the resulting files."""
    merged = merge_package(*sides, policy=Policy(kpt_compat=kpt_compat))
    after = [("", (c.path, c.after and c.after.content)) for c in merged.changes]
    return [(d.rule.value, d.kind) for d in merged.decisions] + after


@pytest.mark.integration
@pytest.mark.parametrize("name", Refinements._fields)
def test_each_refinement_can_be_disabled(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    if name == "fills_setters":
        rule = "derived"
        function = "{image: x/apply-setters:v1, configPath: s.yaml}"
        sides = [
            {
                "Kptfile": kptfile(function).encode(),
                "s.yaml": SETTER.format(setter).encode(),
                "a.yaml": f"{WEB}a: {value} # kpt-set: ${{tag}}-{pattern}\n".encode(),
            }
            for setter, value, pattern in (("o", "o-1", 1), ("o", "o-2", 2), ("l", "l-1", 1))
        ]
    elif name == "follows_files":
        rule = "file-moved"
        old, new = (
            b"a: long enough\nb: to be known\nc: 1\n",
            b"a: long enough\nb: to be known\nc: 2\n",
        )
        sides = [{"old.yaml": old}, {"new.yaml": old}, {"old.yaml": new}]
    else:
        rule, *texts = REFINED[name]
        file = "Kptfile" if "Kptfile" in texts[0] else "a.yaml"
        sides = [{file: text.encode()} for text in texts]
    with_it = package_outcome(sides)
    monkeypatch.setattr(policy, "_REFINED", Refinements(**{name: False}))
    without_it = package_outcome(sides)
    assert with_it != without_it
    if rule:
        for found, is_there in (
            (with_it, True),
            (without_it, False),
            (package_outcome(sides, kpt_compat=True), False),
        ):
            assert (rule in dict(found)) == is_there


def test_remnant_of_a_deleted_item_keeps_its_name() -> None:
    """As kpt 1.0.0-beta.56 has it."""
    sides = (
        f"apiVersion: v1\nkind: Pod\nspec:\n  containers:\n  - name: web\n{side}"
        for side in (
            "  - name: a\n    image: x\n",
            "",
            "  - name: a\n    image: x\n    tty: true\n",
        )
    )
    merged = merge(*sides, kpt_compat=True)
    assert merged.text.endswith("- name: web\n  - name: a\n    tty: true\n")


def test_the_page_has_a_row_for_each_refinement() -> None:
    page = (Path(__file__).parents[2] / "docs" / "kpt-compat.md").read_text()
    table = page.partition("| without the mode | with it |\n|---|---|\n")[2].partition("\n\n")[0]
    assert len(table.splitlines()) == len(Refinements._fields)
