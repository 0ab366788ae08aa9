"""Short descriptions of changes and collisions."""

import json
import re
import sys
import textwrap
from collections.abc import Callable
from dataclasses import replace
from hashlib import sha256
from pathlib import Path

import pytest

from pkgupdate.document.values import MISSING, MaybeValue, from_plain
from pkgupdate.field_paths import format_path, parse_pattern
from pkgupdate.merge.decisions import Decision, Kind, Rule, Subject
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import FileKind, FileState, MemoryTree
from pkgupdate.planning.record import PackageRecord
from pkgupdate.report.applied import applied_sections
from pkgupdate.report.brief import short_field_name, short_name
from pkgupdate.report.display import cut_around_difference
from pkgupdate.report.effects import classify_changes
from pkgupdate.report.markdown import render_markdown
from pkgupdate.report.net_effect import net_effect_of_steps
from pkgupdate.report.report import Item, Report, make_report
from pkgupdate.report.text import render_text
from pkgupdate.upstream.commits import Commit
from tests.support.reports import both_texts

sys.path.insert(0, str(Path(__file__).parents[2] / "tools"))
from comparison_package import (
    OF_UPSTREAM,
    edit_locally,
    upstream_package,
)

WEB = "apps/Deployment/shop/web"
POD = "spec.template.spec."


def decision(path: str, old: object, new: object, resource: str = WEB, **more: object) -> Decision:
    before, after = (MISSING if v is MISSING else from_plain(v) for v in (old, new))
    values: dict[str, MaybeValue] = {"original": before, "local": before, "upstream": after}
    return Decision(
        Kind.APPLIED,
        Rule.UPSTREAM_ONLY,
        file="web.yaml",
        resource=resource,
        path=parse_pattern(path),  # type: ignore[arg-type]
        result=after,
        **values,
        **more,  # type: ignore[arg-type]
    )


RULES = """\
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: shop
spec:
  groups:
    - name: shop
      rules:
        - alert: ShopDown
          expr: up == 0
          for: {wait}
        - alert: BudgetBurns
          expr: burn > 14
          for: 2m
        - alert: BudgetBurns
          expr: burn > {burn}
          for: 1h
        - record: shop:orders:rate5m
          expr: rate(orders[{window}])
"""
ADDED_RULE = """\
        - alert: ShopSlow
          expr: latency > 1
"""


def test_items_without_keys_get_readable_names() -> None:
    old = RULES.format(wait="5m", burn=6, window="5m")
    new = RULES.format(wait="10m", burn=7, window="10m") + ADDED_RULE
    original, upstream = (tree({"rules.yaml": text}) for text in (old, new))
    merged = merge_trees(Sides(original, upstream, original), policy=Policy())
    report = make_report("merge", merged.decisions, merged.changes)
    lines = re.findall(r"  ([-+~] .*)", render_text(report))
    assert lines == [
        '+ rules ShopSlow {expr: "latency > 1"}',
        "~ rules ShopDown for 5m → 10m",
        "~ rules BudgetBurns (2) expr burn > 6 → burn > 7",
        "~ rules shop:orders:rate5m expr rate(orders[5m]) → rate(orders[10m])",
    ]
    paths = [format_path(item.decision.path) for item in report.items]
    assert paths[0] == "spec.groups[name=shop].rules[0].for"
    assert paths[3] == "spec.groups[name=shop].rules[+4]"


def test_long_file_reports_the_fields_of_changed_resources() -> None:
    bulk = "---\nkind: Bulk\nmetadata: {name: bulk}\ntext: " + "x" * 300_000 + "\n"
    old, new = (RULES.format(wait=wait, burn=6, window="5m") + bulk for wait in ("5m", "10m"))
    original, upstream = (tree({"install.yaml": text}) for text in (old, new))
    merged = merge_trees(Sides(original, upstream, original), policy=Policy())
    text = render_text(make_report("merge", merged.decisions, merged.changes))
    assert re.findall(r"  ([-+~] .*)", text) == ["~ rules ShopDown for 5m → 10m"]


@pytest.mark.parametrize(
    ("resource", "name"),
    [
        (WEB, "Deployment web"),
        ("Secret/db", "Secret db"),
        ("rbac.authorization.k8s.io/ClusterRole/system:x", "ClusterRole system:x"),
        ("kustomize.config.k8s.io/Kustomization", "Kustomization"),
        ("apiextensions.k8s.io/CustomResourceDefinition/a.b", "CRD a"),
    ],
)
def test_resource_names_are_shortened(resource: str, name: str) -> None:
    assert short_name(resource) == name


SCHEMA = "spec.versions[name=v1].schema.openAPIV3Schema.properties.spec.properties"


@pytest.mark.parametrize(
    ("path", "place"),
    [
        ("spec.replicas", "replicas"),
        (f"{POD}containers[name=web].image", "image"),
        (f"{POD}containers[name=proxy].image", "proxy image"),
        (f"{POD}containers[name=web].env[name=A].value", "env A"),
        (f"{POD}containers[name=web].env[name=A].valueFrom", "env A valueFrom"),
        (f"{POD}initContainers[name=web].image", "initContainers web image"),
        (f"{POD}containers[name=web].ports[containerPort=53,protocol=UDP]", "ports 53/UDP"),
        ('metadata.labels["a.b/c"]', "label a.b/c"),
        ('spec.template.metadata.annotations["a.b/c"]', "template annotation a.b/c"),
        ('data["app.yaml"]', "data[app.yaml]"),
        ("rules[2].verbs[+1]", "rules[2] verbs"),
        (f"{SCHEMA}.a.items.properties.b.description", "v1 field a.b description"),
        (f"{SCHEMA}.a.x-kubernetes-list-type", "v1 field a x-kubernetes-list-type"),
        ("spec", "spec"),
    ],
)
def test_field_paths_are_shortened(path: str, place: str) -> None:
    assert short_field_name(decision(path, 1, 2)) == place


def test_alerts_are_named_and_their_groups_are_not() -> None:
    rule = decision("spec.groups[0].rules[1].expr", 1, 2)._replace(names=("group", "SlowWeb"))
    assert short_field_name(rule) == "rules SlowWeb expr"


TEXT = "a: 1\nb: 2\nc: 3\n"
CHANGES = [
    (("spec.replicas", 2, 3), "~ replicas 2 → 3"),
    ((f"{POD}containers[name=web].readinessProbe", {"a": 1}, MISSING), "- readinessProbe"),
    (
        (f"{POD}containers[name=web].env[name=A]", MISSING, {"name": "A", "value": "x"}),
        "+ env A x",
    ),
    ((f"{POD}containers[name=web].image", "e.org/web:1", "e.org/web:2"), "~ image e.org/web:1 → 2"),
    (("data.x", TEXT, TEXT.replace("b: 2", "b: 5")), "~ data.x b: 2 → b: 5"),
    (("data.x", TEXT, TEXT + "d: 4\n"), "+ data.x d: 4"),
    (("data.x", TEXT, TEXT.replace("b: 2", "b: 2 ")), "~ data.x white space in a line"),
    (("data.x", '{"a": 1, "b": [2, "c"]}', '{"a": 1, "b": [3, "c"]}'), "~ data.x 2 → 3"),
    (("data.x", '{"a": 1.10}', '{"a": 1.1}'), """~ data.x '{"a": 1.10}' → '{"a": 1.1}'"""),
    (("data.x", TEXT, "".join(f"{i}\n" for i in range(9))), "~ data.x +9 -3 lines"),
    (("data.x", "3", 3), '~ data.x "3" → 3'),
    (
        ("data.x", "a=1\ndb.password=first\n", "a=1\ndb.password=second\n"),
        "~ data.x db.password=(hidden 1) → db.password=(hidden 2)",
    ),
]


@pytest.mark.parametrize(("change", "line"), CHANGES, ids=[line for _, line in CHANGES])
def test_each_change_is_one_short_line(change: tuple[str, object, object], line: str) -> None:
    text = render_text(make_report("update", [decision(*change)], []))
    assert f"\n  Deployment web  {line}\n" in f"\n{text}"


def test_inserted_line_is_not_shown_as_an_edit_of_the_next_line() -> None:
    change = decision("data.x", "page=20\nttl=60\n", "currency=EUR\npage=24\nttl=120\n")
    text = render_text(make_report("update", [change], []))
    assert text.split("\n")[:4] == [
        "Applied (1)",
        "  Deployment web  ~ data.x + currency=EUR",
        "                    page=20 → page=24",
        "                    ttl=60 → ttl=120",
    ]
    markdown = render_markdown(make_report("update", [change], []))
    assert "~ data.x + `currency=EUR`<br>&emsp;`page=20` → `page=24`<br>&emsp;`ttl" in markdown


def test_ambiguous_resource_names_are_qualified() -> None:
    spaces = [decision("spec.x", 1, n, f"apps/Deployment/{n}/web") for n in ("a", "b")]
    assert [
        row.names[0].text
        for row in applied_sections(classify_changes(make_report("update", spaces, [])))[0].rows
    ] == [
        "Deployment a/web",
        "Deployment b/web",
    ]
    files = [decision("spec.x", 1, n)._replace(file=n) for n in ("a.yaml", "b.yaml")]
    assert [
        row.names[0].text
        for row in applied_sections(classify_changes(make_report("update", files, [])))[0].rows
    ] == [
        "Deployment web (a.yaml)",
        "Deployment web (b.yaml)",
    ]


def test_difference_is_visible_despite_quotes_and_long_tags() -> None:
    text = "Welcome to the shop of the platform team, ask in the channel for help"
    old, new = cut_around_difference(text, f'"{text} #shop"', 60)
    assert (old[-5:], new[-6:]) == (" help", '#shop"')
    tag = "quay.io/minio/minio:RELEASE.2024-11-07T00-52-2"
    assert [value[-3:] for value in cut_around_difference(f"{tag}0Z", f"{tag}1Z", 50)] == [
        "20Z",
        "21Z",
    ]


@pytest.mark.parametrize("room", [16, 30, 61])
def test_long_values_are_cut_around_their_first_difference(room: int) -> None:
    for start, end in ((0, 200), (200, 0), (100, 100), (3, 5)):
        old, new = cut_around_difference(
            "x" * start + "1" + "y" * end, "x" * start + "2" + "y" * end, room
        )
        assert old != new
        assert "1" in old and "2" in new
        assert len(old) + len(new) <= max(room, 2 * (start + end + 1 if start + end < 9 else 0))


@pytest.mark.parametrize("room", [24, 30, 40, 60])
@pytest.mark.parametrize(
    ("text", "versions"),
    [
        ("a text with words before {} and more words after it", ("v10.12.8", "v10.13.8")),
        (">=1.25.0-0 <{} || >=1.31.0-0 || >=1.41.0-0 <1.50.0-0", ("1.30.0-0", "1.32.0-0")),
        ("as long as a value can be: {}", ("10.12.8-rc", "10.12.9-rc")),
    ],
)
def test_version_numbers_are_never_truncated(
    text: str, versions: tuple[str, str], room: int
) -> None:
    texts = [text.format(version) for version in versions]
    for told, version, whole in zip(
        cut_around_difference(*texts, room), versions, texts, strict=True
    ):
        assert version in told
        assert set(re.findall(r"[\w.-]*\d", told)) <= set(re.findall(r"[\w.-]*\d", whole))


def test_image_from_another_registry_is_not_shortened() -> None:
    name = "a-team/with-a-long-name/web"
    assert cut_around_difference(f"docker.io/{name}:1.2", f"ghcr.io/{name}:1.5", 32) == (
        f"docker.io/{name}:1.2",
        f"ghcr.io/{name}:1.5",
    )
    old, new = cut_around_difference(
        f"registry.example.com/a/{name}:1", f"registry.example.com/b/{name}:1", 32
    )
    assert old != new


def tree(files: dict[str, str]) -> MemoryTree:
    return MemoryTree({n: FileState.whole(FileKind.FILE, t.encode()) for n, t in files.items()})


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Report:
    """The update of a package of 46 resources, half of which upstream and a team changed."""
    folder = tmp_path_factory.mktemp("shop")
    original = upstream_package()
    for name, text in original.items():
        (folder / name).write_text(text)
    edit_locally(folder)
    local = {path.name: path.read_text() for path in folder.iterdir()}
    sides = Sides(tree(original), tree(upstream_package(OF_UPSTREAM)), tree(local))
    merged = merge_trees(sides, policy=Policy())
    return make_report("update", merged.decisions, merged.changes)


@pytest.mark.integration
def test_update_of_46_resources_fits_on_one_page(shop: Report) -> None:
    assert sum(text.count("\nkind: ") for text in upstream_package().values()) >= 46
    lines = render_text(shop, width=100).split("\n")
    assert len(lines) <= 60
    assert max(map(len, lines)) <= 100
    assert len(render_markdown(shop)) < 30_000


@pytest.mark.integration
@pytest.mark.parametrize("form", [render_text, render_markdown])
def test_every_upstream_change_has_a_description(shop: Report, form: Callable[..., str]) -> None:
    """The last word of what each edit brings is there, as it stands in the new file."""
    text = form(shop)
    for _, old, new in OF_UPSTREAM:
        told = [line for line in new.split("\n") if line not in old.split("\n")]
        for line in told:
            word = line.partition("#")[0].split()[-1].rpartition(":")[2].strip("\"']")
            key, _, value = word.partition("=")  # a properties key is reported like a field
            is_key = value and any(key in row and value in row for row in text.split("\n"))
            assert word in text or is_key, line


@pytest.mark.integration
@pytest.mark.parametrize("width", [40, 60, 80, 100, 200])
def test_no_line_is_wider_than_the_terminal(shop: Report, width: int) -> None:
    for verbose in (False, True):
        lines = render_text(shop, width=width, verbose=verbose).split("\n")
        assert max(len(line) for line in lines) <= width
        assert all(line == line.rstrip() for line in lines)


def test_colour_changes_nothing_but_colour(shop: Report) -> None:
    painted = render_text(shop, color=True)
    assert "\x1b[31m" in painted
    assert re.sub(r"\x1b\[[\d;]{1,4}m", "", painted) == render_text(shop)


@pytest.mark.integration
def test_verbose_report_does_not_suggest_verbose() -> None:
    found = [decision(f"spec.f{n}.g{m}", 1, 2, f"v1/A/a{n}") for n in range(70) for m in range(12)]
    text = render_text(make_report("update", found, []), verbose=True)
    assert text.startswith("Applied (840)\n") and text.count(" f1.g1 1 → 2") == 1
    assert "-v lists them" not in text


def test_comments_are_counted() -> None:
    comments = [
        decision(f"spec.x{i}", ["# a"], ["# b"], subject=Subject.COMMENT_HEAD) for i in range(3)
    ]
    text = render_text(make_report("update", [decision("spec.a", 1, 2), *comments], []))
    assert "~ a 1 → 2\n" in text and "~ 3 × comment changed\n" in text


def test_upstream_setter_that_would_undo_an_edit_is_reported() -> None:
    config = "configMap: {r: a}"
    kptfile = f"pipeline:\n  mutators:\n    - image: apply-setters:v0.2\n      {config}\n"
    kptfile = f"apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {{name: p}}\n{kptfile}"
    text = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  x: "
    sides = (
        tree({"Kptfile": kptfile, "a.yaml": f"{text}{value}\n"})
        for value in ("a", "a # kpt-set: ${r}", "b")
    )
    merge = merge_trees(Sides(*sides), policy=Policy())
    report = " ".join(render_text(make_report("update", merge.decisions, merge.changes)).split())
    assert "local wins (a new setter would overwrite the edited value)" in report
    assert "x: upstream's comment # kpt-set: ${r} left out" in report


def test_comment_changed_by_both_sides_shows_both_texts() -> None:
    sides = (tree({"a.yaml": f"# {word}\na: 1\n"}) for word in ("old", "new", "ours"))
    merge = merge_trees(Sides(*sides), policy=Policy())
    report = render_text(make_report("update", merge.decisions, merge.changes))
    assert "local comment # ours stays, upstream has # new" in " ".join(report.split())


def test_replaced_local_comment_is_reported() -> None:
    sides = (tree({"a.yaml": f"a: {value}\n"}) for value in ("1 # v1", "3 # v3", "2 # v2"))
    merge = merge_trees(Sides(*sides), policy=Policy())
    report = render_text(make_report("update", merge.decisions, merge.changes))
    assert "a: upstream's comment # v3 replaces # v2" in " ".join(report.split())


def test_comments_removed_by_an_upstream_deletion_are_reported() -> None:
    text = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  x: y\n  z: y\n"
    old, new = ({"a.yaml": text.replace("  z: y\n", end)} for end in ("  z: y\n", ""))
    mine = {"a.yaml": text.replace("  z: y", "  z: y # ask Jo")}
    merge = merge_trees(Sides(tree(old), tree(new), tree(mine)), policy=Policy())
    report = render_text(make_report("update", merge.decisions, merge.changes))
    assert "a local comment is removed with it: # ask Jo" in " ".join(report.split())


def dashboards(number: int, panels: int, word: str, unit: str) -> MemoryTree:
    """ConfigMaps with JSON in which each panel has a query with this word."""
    text = "apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: board{}}}\ndata:\n  a.json: |\n{}\n"
    data = {"unit": unit, "panels": [{"id": i, "expr": f"{word}(p{i})"} for i in range(panels)]}
    lines = textwrap.indent(json.dumps(data, indent=2), "    ")
    return tree({f"{i}.yaml": text.format(i, lines) for i in range(number)})


def collided_dashboards(number: int, panels: int) -> Report:
    sides = Sides(
        dashboards(number, panels, "rate", "s"),
        dashboards(number, panels, "irate", "ms"),
        dashboards(number, panels, "delta", "s"),
    )
    merged = merge_trees(sides, policy=Policy())
    return make_report("update", merged.decisions, merged.changes)


@pytest.mark.usefixtures("own_words_shown")
def test_each_collision_in_embedded_json_is_shown() -> None:
    report = collided_dashboards(1, 2)
    assert render_text(report).split("\n")[1:10] == [
        "  ConfigMap board0 data[a.json] panels 0 expr  0.yaml",
        "    original  rate(p0)",
        "  > upstream  irate(p0)",
        "    local     delta(p0)",
        "  ConfigMap board0 data[a.json] panels 1 expr  0.yaml",
        "    original  rate(p1)",
        "  > upstream  irate(p1)",
        "    local     delta(p1)",
        "",
    ]
    text = render_markdown(report)
    where = "| **ConfigMap board0** `data[a.json] panels {} expr`<br>0.yaml |"
    assert f"{where.format(0)} `rate(p0)` | **`irate(p0)`** | `delta(p0)` |" in text
    assert f"{where.format(1)} `rate(p1)` | **`irate(p1)`** | `delta(p1)` |" in text


TEXTS = {
    "lines": ("x {}\n\ny {}\n\nn {}\n", "data.t y 1 → y 2"),
    "yaml": ("x: {}\na:\n  y: {}\nn: {}\n", "data.t a.y 1 → 2"),
    "json": ('{{"x": {}, "y": {}, "z": 0, "n": {}}}', "data.t y 1 → 2"),
}


@pytest.mark.parametrize("name", TEXTS)
def test_applied_changes_in_a_colliding_string_are_listed_and_counted(name: str) -> None:
    text, told = TEXTS[name]
    sides = [text.format(*numbers) for numbers in ((1, 1, 1), (2, 2, 1), (3, 1, 3))]
    head = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: "
    held = [tree({"a.yaml": f"{head}{json.dumps({'t': side})}\n"}) for side in sides]
    merged = merge_trees(Sides(*held), policy=Policy())
    report = make_report("update", merged.decisions, merged.changes)
    assert told in render_text(report)
    assert report.counts[Kind.APPLIED] == report.counts[Kind.COLLISION] == 1


def test_applied_changes_in_a_colliding_file_are_listed_and_counted() -> None:
    sides = ("x 1\n\ny 1\n\nn\n", "x 2\n\ny 2\n\nn\n", "x 3\n\ny 1\n\nn 3\n")
    merged = merge_trees(Sides(*(tree({"a.txt": side}) for side in sides)), policy=Policy())
    report = make_report("update", merged.decisions, merged.changes)
    assert "  a.txt  ~ content y 1 → y 2\n" in render_text(report)
    assert report.counts[Kind.APPLIED] == report.counts[Kind.COLLISION] == 1


def collided(number: int) -> Report:
    """Return this many numeric collisions, in Deployments w1, w2, …: 0, n and -n."""
    found = [
        decision(f"spec.{'ab'[n % 2]}", 0, n, f"apps/Deployment/w{n}")._replace(
            kind=Kind.COLLISION, local=from_plain(-n)
        )
        for n in range(1, number + 1)
    ]
    return make_report("update", found, [])


def test_long_values_side_by_side_show_the_same_excerpt() -> None:
    between = ",".join(f"kafka-{n}.prod.svc.cluster.local:9092" for n in range(1, 8))
    sides = (("old", "stage"), ("new", "stage"), ("old", "ours"))
    values = [f"kafka-0.{first},{between},kafka-8.{last}.svc:9092" for first, last in sides]
    found = [
        decision("data.b", values[0], values[1], f"v1/ConfigMap/c{n}")._replace(
            kind=Kind.COLLISION, local=values[2], original=f"{values[0]}{n}"
        )
        for n in range(30)
    ]
    text = " ".join(render_text(make_report("update", found, [])).split())
    shown = [f"kafka-0.{first} … kafka-8.{last}.svc:9092" for first, last in sides]
    assert all(
        f"{shown[0]}{n} | upstream {shown[1]} (wins) | local {shown[2]}" in text for n in range(30)
    )


@pytest.mark.parametrize("number", [1, 30])
def test_a_line_of_a_text_is_shown_without_its_indentation(number: int) -> None:
    place = Decision(Kind.COLLISION, Rule.TEXT, Subject.LINES, "a.yaml", "v1/ConfigMap/c")
    found = [
        place._replace(
            path=("data", "a", n), original="  a 1;\n", upstream="  a 2;\n", local="    a 3;\n"
        )
        for n in range(number)
    ]
    shown = [line.strip() for line in render_text(make_report("update", found, [])).splitlines()]
    values = ["a 1;", "a 2;", '"  a 3;"']
    beside = f"original {values[0]} | upstream {values[1]} | local {values[2]}"
    assert any(line.endswith((beside, f"original  {values[0]}")) for line in shown)


@pytest.mark.integration
def test_every_collision_has_its_three_values_however_many_there_are() -> None:
    text = render_text(collided(300))
    assert text.startswith(
        "Collisions (300): both sides changed these; (wins) marks the value used\n"
        "  Deployment w1 b  original 0 | upstream 1 (wins) | local -1\n"
        "  Deployment w2 a  original 0 | upstream 2 (wins) | local -2\n"
    )
    assert all(f"original 0 | upstream {n} (wins) | local -{n}\n" in text for n in range(1, 301))
    assert render_text(collided(300), verbose=True).count("    local  ") == 300
    text = render_markdown(collided(300))
    assert all(f"| `0` | **`{n}`** | `-{n}` |\n" in text for n in range(1, 301))
    assert len(text) < 30_000


@pytest.mark.integration
@pytest.mark.parametrize("form", [render_text, render_markdown])
@pytest.mark.usefixtures("own_words_shown")
def test_lost_edit_is_visible_wherever_upstream_changed_the_value(
    form: Callable[..., str],
) -> None:
    words = [f"word{n}" for n in range(200)]
    upstream, local = (" ".join([*words[:n], "NEW", *words[n:]]) for n in (3, 190))
    long = decision("data.text", " ".join(words), upstream, "ConfigMap/c")._replace(
        kind=Kind.COLLISION, local=from_plain(local.replace("NEW", "MINE"))
    )
    report = collided(300)
    for items in ((Item.from_decision(long),), (Item.from_decision(long), *report.items)):
        text = form(replace(report, items=items))
        assert "NEW" in text and "MINE" in text
        if form is render_text:
            assert all(len(line) <= 100 for line in text.split("\n"))


@pytest.mark.parametrize("form", [render_text, render_markdown])
def test_a_long_list_that_is_lost_is_shown_with_all_its_edits(form: Callable[..., str]) -> None:
    items = [{"name": f"item-{n}", "for": "some minutes"} for n in range(20)]
    mine = [{"name": "FIRST"}, *items, {"name": "LAST"}]
    lost = decision("spec.rules", items, [{"name": "new"}])._replace(
        kind=Kind.COLLISION, rule=Rule.LIST_REPLACED, local=from_plain(mine)
    )
    text = form(make_report("update", [lost], []))
    assert "name: FIRST" in text and "name: LAST" in text and "name: new" in text


def test_long_line_shows_each_changed_part_on_all_sides() -> None:
    words = [f"--option-{n}=value" for n in range(40)]
    upstream, local = ([*words[:n], "--new=1", *words[n + 1 :]] for n in (3, 37))
    long = decision("data.OPTIONS", *map(" ".join, (words, upstream)), "ConfigMap/c")
    long = long._replace(kind=Kind.COLLISION, rule=Rule.TEXT, local=" ".join(local))
    text = render_text(Report("merge", items=(Item.from_decision(long),)), width=400)
    for side, early, late in (
        ("original", words[3], words[37]),
        ("> upstream", "--new=1", words[37]),
        ("local", words[3], "--new=1"),
    ):
        line = next(line for line in text.split("\n") if line.strip().startswith(side))
        assert f"{words[2]} {early} {words[4]}" in line
        assert f"{words[36]} {late} {words[38]}" in line
        assert " … " in line and words[20] not in line
    marks = [line.count("^") for line in text.split("\n") if "^" in line]
    assert marks == [len(words[3] + words[37]), len("--new=1"), len("--new=1")]


@pytest.mark.integration
def test_markdown_names_what_exceeds_the_size_limit() -> None:
    text = render_markdown(collided(3_000))
    shown = text.count("| `0` | **`")
    assert shown > 300 and f"\n{3_000 - shown} more (see" in text
    assert len(text) < 40_000


def test_identical_collisions_are_reported_once() -> None:
    report = collided_dashboards(5, 1)
    assert render_text(report).split("\n")[1:6] == [
        "  5 × ConfigMap data[a.json] panels 0 expr  in board0, board1, board2, board3, board4",
        "    original  rate(p0)",
        "  > upstream  irate(p0)",
        "    local     delta(p0)",
        "",
    ]


@pytest.mark.integration
def test_image_collisions_are_shown_before_text_collisions() -> None:
    lines = [
        decision(f"data.t[{n}]", f"a{n}", f"b{n}", "ConfigMap/c")._replace(subject=Subject.LINES)
        for n in range(1_000)
    ]
    image = decision(f"{POD}containers[name=web].image", "e.org/web:1", "e.org/web:3")
    found = [
        each._replace(kind=Kind.COLLISION, local=from_plain("e.org/web:2"))
        for each in (*lines, image)
    ]
    report = make_report("update", found, [])
    text = both_texts(report)
    row = "image  original 1 | upstream 3 (wins) | local 2"
    assert 0 < text.index(row) < text.index("b0") < text.index("b999")
    text = render_markdown(report)
    assert "e.org/web:3" in text and "b0" in text and "b999" not in text
    assert "more (see -v, " in text
    package = PackageRecord("", "p", "r", "", "resource-merge", "v1", "a", "v2", "b")
    text = render_markdown(replace(report, packages=(package,), directory="apps/p"))
    assert "more (see `pkgupdate choose apps/p`)" in text


@pytest.mark.integration
def test_markdown_limits_the_listed_files_and_commits() -> None:
    old, new = (tree({f"{i:03}.txt": word for i in range(300)}) for word in ("a\n", "b\n"))
    merged = merge_trees(Sides(old, new, old), policy=Policy())
    package = PackageRecord("", "shop", "", "", "", "v1", "a" * 40, "v2", "b" * 40)
    commits = [Commit("c" * 40, "Jo", "", "2025-03-01", f"No. {i}", "") for i in range(90)]
    report = make_report("update", merged.decisions, merged.changes)
    text = render_markdown(replace(report, packages=(package,), changelog={"": commits}))
    assert "`099.txt`\n- … and 200 more\n" in text and "No. 29 " in text
    assert "\n- … and 60 more\n" in text and len(text) < 30_000


@pytest.mark.parametrize("form", [render_text, render_markdown])
def test_change_shared_by_many_resources_is_reported_once(form: Callable[..., str]) -> None:
    old, new = dashboards(5, 1, "rate", "s"), dashboards(5, 1, "irate", "s")
    merged = merge_trees(Sides(old, new, tree({})), policy=Policy())
    text = form(make_report("update", merged.decisions, merged.changes))
    assert text.count("deleted locally; stays deleted") == 1
    assert "5 × ConfigMap" in text and "board0, " in text


def test_non_resource_file_reports_line_counts() -> None:
    old, new, mine = tree({"a.md": "a\nb\n"}), tree({"a.md": "a\nc\n"}), tree({"a.md": "a\nb\n"})
    merged = merge_trees(Sides(old, new, mine), policy=Policy())
    assert "  a.md  ~ +1 -1 lines\n" in render_text(
        make_report("update", merged.decisions, merged.changes)
    )


DEFINITION = """\
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {{name: shops.example.com{own}}}
spec:
  group: example.com
  versions:
    - name: v1
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                size: {{type: integer, description: {size}}}
                {field}:
                  type: string
"""


@pytest.mark.parametrize("own", ["", ", labels: {a: b}"])
def test_schema_changes_name_the_fields_of_an_edited_or_unedited_crd(own: str) -> None:
    original, upstream, local = (
        DEFINITION.format(size=size, field=field, own=its_own)
        for size, field, its_own in (("1", "old", ""), ("2", "new", ""), ("1", "old", own))
    )
    sides = Sides(*(tree({"crd.yaml": text}) for text in (original, upstream, local)))
    merged = merge_trees(sides, policy=Policy())
    text = render_text(make_report("merge", merged.decisions, merged.changes))
    assert "  CRD shops  " in text
    assert re.findall(r"  ([-+~] .*)", text) == ["~ 1 field removed: old; 1 new field: new"]


def test_long_values_that_collide_are_cut_where_they_differ() -> None:
    before, after = ([{"title": f"{'x' * 400} {word} {'y' * 400}"}] for word in ("CPU", "GPU"))
    local = from_plain(after)
    gone = decision("spec.rows", before, MISSING)._replace(
        kind=Kind.COLLISION, rule=Rule.DELETE_EDIT, local=local, result=local
    )
    text = render_text(make_report("update", [gone], []), width=1000)
    for side, word in (("original", "CPU"), ("local", "GPU")):
        assert re.search(rf"{side} +….* {word} .*…\n", text)
    assert len(text) < 1_000


@pytest.mark.parametrize("form", [render_text, render_markdown])
@pytest.mark.usefixtures("own_words_shown")
def test_long_values_without_words_are_cut_at_the_same_offsets(form: Callable[..., str]) -> None:
    """Of a certificate, say: where upstream differs, and where the local side does."""
    key = "".join(sha256(bytes([n])).hexdigest() for n in range(50))
    upstream, local = (f"{key[:at]}{at}{key[at + 4 :]}" for at in (1_000, 2_000))
    made = decision("data.ca", key, upstream)._replace(kind=Kind.COLLISION, local=local)
    text = re.sub(r"\s", "", form(make_report("update", [made], [])))
    excerpts = re.findall(r"…(\w+)…(\w+)…", text)
    starts = {(key.index(one[:20]), key.index(other[:20])) for one, other in excerpts}
    assert len(excerpts) == 3 and len(starts) == 1
    assert len(set(excerpts)) == 3


@pytest.mark.parametrize("form", [render_text, render_markdown])
@pytest.mark.usefixtures("own_words_shown")
def test_texts_without_a_common_line_are_shown_line_by_line(form: Callable[..., str]) -> None:
    values = ["".join(f"{word}{n}{'.' * 90}\n" for n in range(5)) for word in ("old", "new", "own")]
    made = decision("data.t", *values[:2])._replace(kind=Kind.COLLISION, local=values[2])
    text = form(make_report("update", [made], []))
    assert all(f"{word}{n}" in text for word in ("old", "new", "own") for n in range(5))


def test_long_texts_that_collided_come_after_short_values_and_lose_no_line() -> None:
    long = "".join(f"{n}\n" for n in range(70))
    texts = [
        decision(f"data.t{n}", "x\n", long, "ConfigMap/c")._replace(
            kind=Kind.COLLISION, local=f"{n}\n{long}", result=f"{n}\n{long}"
        )
        for n in range(5)
    ]
    last = decision("spec.replicas", 1, 2)._replace(kind=Kind.COLLISION, local=from_plain(3))
    text = render_text(make_report("update", [*texts, last], []))
    row = "Deployment web replicas  original 1 | upstream 2 (wins) | local 3\n"
    assert 0 < text.index(row) < text.index("data.t0")
    assert text.count(" 69\n") == 5


@pytest.mark.parametrize("form", [render_text, render_markdown])
def test_long_lost_text_shows_only_the_edits(form: Callable[..., str]) -> None:
    lines = [f"line {n} of many\n" for n in range(100)]
    upstream = [*lines[:50], "NEW\n", *lines[50:70], "OTHER\n", *lines[71:]]
    lost = decision("data.a", "".join(lines), "".join(upstream), "ConfigMap/c")._replace(
        kind=Kind.COLLISION, local="mine\n", result="mine\n"
    )
    text = form(make_report("update", [lost], []))
    assert "NEW" in text and "OTHER" in text and "and 97 more lines" in text
    assert len(re.findall("line [0-9]+ of many", text.split("<details>", 1)[-1])) < 20


def test_long_values_that_were_withheld_are_cut_where_they_differ() -> None:
    start, end = "the same words " * 5, " and others" * 9
    kept = decision("spec.a", f"{start}0{end}", f"{start}UP{end}")._replace(
        kind=Kind.WITHHELD, local=f"{start}OWN{end}", result=f"{start}OWN{end}"
    )
    text = render_text(make_report("update", [kept], []), width=500)
    assert re.search("upstream's …[^…]*UP[^…]*… withheld, local …[^…]*OWN[^…]*… kept", text)
    lines = decision("spec.a", "x:\n  b\n", "x:\n    b\n")._replace(
        kind=Kind.WITHHELD, local="z", result="z"
    )
    assert "upstream's white space in b withheld" in render_text(make_report("update", [lines], []))


def test_every_format_reports_a_combined_value() -> None:
    image = decision("spec.image", "a.io/web:1", "a.io/web:3")._replace(
        kind=Kind.COLLISION, rule=Rule.IMAGE_PARTS, local="b.io/web:2", result="b.io/web:3"
    )
    report = make_report("update", [image], [])
    assert "> result    b.io/web:3" in render_text(report)
    assert "result: **`b.io/web:3`**" in render_markdown(report)


def test_value_changed_in_several_steps_is_reported_once() -> None:
    steps = [(1, 2), (2, 3), (3, 4)]
    found = [decision("spec.a", *step) for step in steps]
    found += [decision("spec.b", 1, 2), decision("spec.b", 2, 1), decision("spec.c", 1, 2)]
    report = make_report("update", found, [])
    told = render_text(replace(report, items=net_effect_of_steps(report.items)))
    assert re.findall(r"~ .*", told) == ["~ a 1 → 4", "~ c 1 → 2"]


def test_removed_resource_is_named_with_its_namespace() -> None:
    def whole(name: str, old: object, new: object) -> Decision:
        return decision("", old, new, name)._replace(subject=Subject.RESOURCE)

    gone = [whole(f"v1/ConfigMap/{space}/cfg", {}, MISSING) for space in ("shop", "two")]
    others = [
        whole("apps/Deployment/two/web", {}, MISSING),
        whole("v1/Secret/two/tok", MISSING, {}),
    ]
    text = render_text(make_report("update", [*gone, *others], []))
    assert "  - ConfigMap shop/cfg\n  - ConfigMap two/cfg\n" in text
    assert "- Deployment two/web\n" in text and "+ Secret tok\n" in text


@pytest.mark.parametrize(
    ("old", "new", "told"),
    [
        ("x", "x ", 'x → "x "'),
        ("a  b", "a b", '"a  b" → a b'),
        ("- a  b\n- c\n", "- a b\n- c\n", "white space in a line"),
    ],
)
def test_whitespace_changes_are_visible(old: str, new: str, told: str) -> None:
    change = decision("data.text", old, new, "v1/ConfigMap/c")
    assert f" {told}\n" in render_text(make_report("update", [change], []))


@pytest.mark.parametrize(
    ("args", "name"),
    [
        pytest.param("--level={}", "args --level", id="one word"),
        pytest.param("--level, v{}", "args --level", id="two words"),
        pytest.param("-l, v{}", "args -l", id="a letter"),
        pytest.param("-pRk4vNp82, v{}", "args[2]", id="a word that may include a password"),
        pytest.param("--level=1, v{}", "args[2]", id="a positional argument"),
    ],
)
def test_a_collision_on_a_flag_is_named_after_it(args: str, name: str) -> None:
    text = f"apiVersion: v1\nkind: Job\nmetadata:\n  name: a\nargs: [run, {args}, --tls]\n"
    sides = Sides(*(MemoryTree({"a.yaml": text.format(n).encode()}) for n in (1, 2, 3)))
    (collision,) = merge_trees(sides, policy=Policy()).decisions
    assert short_field_name(collision) == name
