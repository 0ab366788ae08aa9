"""One rule for additions: equal ones stay once, one key collides, and similar ones warn."""

import configparser
import json
import tomllib
from itertools import permutations
from pathlib import Path
from textwrap import indent

import javaproperties
import pytest
import yaml

from pkgupdate import Policy, merge_package, merge_yaml
from pkgupdate.git.driver import run as driver

CASES = sorted((Path(__file__).parents[2] / "testdata/cases/additions").iterdir())
SIDES = ("original", "upstream", "local")
HEAD = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\ndata:\n"


class Result:
    """The merge of three texts, as a file or as a value of a ConfigMap."""

    def __init__(self, name: str, *texts: str, embedded: bool = False, **options) -> None:
        if embedded:
            texts = tuple(f"{HEAD}  {name}: |2+\n{indent(text, '    ')}" for text in texts)
        merged = merge_yaml(*texts, name="a.yaml" if embedded else name, policy=Policy(**options))
        self.text = yaml.safe_load(merged.text)["data"][name] if embedded else merged.text
        places = [place for decision in merged.decisions for place in decision.places]
        self.collisions = [place for place in places if place.kind == "collision"]
        self.notes = " ".join(place.note for place in (*merged.decisions, *places))
        self.warnings = [f"{warning.check} {warning.text}" for warning in merged.warnings]


def added(name: str, form: str, upstream: str, local: str, **options) -> Result:
    """Merge additions at the marks `U` and `L` of a text."""
    sides = ("", ""), (upstream, ""), ("", local)
    return Result(name, *(form.replace("<U>", u).replace("<L>", k) for u, k in sides), **options)


def read_ini(text: str) -> dict:
    parser = configparser.ConfigParser(interpolation=None, allow_no_value=True)
    parser.read_string(text)
    return {name: dict(parser[name]) for name in parser.sections()}


both_ways = pytest.mark.parametrize("embedded", [False, True], ids=["file", "string"])


@pytest.mark.integration
@pytest.mark.parametrize("case", CASES, ids=lambda case: case.name)
def test_addition_case_gives_the_expected_result(case: Path) -> None:
    settings = json.loads((case / "case.json").read_text())
    merged = merge_package(*(case / side for side in SIDES))
    collisions = [d for d in merged.decisions if d.kind == "collision"]
    if case.name.startswith("Q14"):  # the table does not follow the rename, so it must collide
        assert any("SystemdCgroup" in d.path for d in collisions)
        return
    (change,) = merged.changes
    expected = [(folder / change.path).read_bytes() for folder in case.glob("expected*")]
    assert change.after.content in expected
    assert len(collisions) == settings["expected_conflicts"]


SOURCE = "{repoURL: https://git.example/app, ref: values, targetRevision: %s}"


@pytest.mark.integration
@pytest.mark.parametrize(
    ("upstream", "local", "warns"),
    [
        (SOURCE % "v1", SOURCE % "v2", True),
        (SOURCE % "2.9", SOURCE % "'2.9'", True),
        ("{uses: actions/cache@v3}", "{name: Cache, uses: actions/cache@v4}", True),
        ("{host: a.example, weight: 1}", "{host: a.example, weight: 2}", True),
        ("redis:7.2", "redis:7.4", True),
        ("./base", "base/", True),
        ("db:5432", "db:5433", False),
        (SOURCE % "v1", SOURCE.replace("app", "web") % "v1", False),
        ("{repoURL: r, chart: a}", "{repoURL: r, ref: values}", False),
        ("{port: 53, protocol: TCP}", "{port: 53, protocol: UDP}", False),
        ("{secretRef: {name: a}}", "{secretRef: {name: b}}", False),
        ("{type: Pods, value: 1}", "{type: Pods, value: 2}", False),
    ],
)
@both_ways
def test_similar_items_both_stay_with_a_warning(upstream, local, warns, embedded) -> None:
    form = "sources:\n- first\n<L>- last\n<U>"
    merged = added("app.yaml", form, f"- {upstream}\n", f"- {local}\n", embedded=embedded)
    assert merged.text == f"sources:\n- first\n- {local}\n- last\n- {upstream}\n"
    assert not merged.collisions
    assert [w.split()[0] for w in merged.warnings] == ["possible-duplicate"] * warns


@pytest.mark.parametrize(
    ("name", "form", "item"),
    [
        ("a.yaml", "l:\n- a\n<L>- b\n<U>", "- {url: db, password: %s}\n"),
        ("secret.toml", "l = [<L>{url = 'a'}<U>]\n", None),
        (
            "a.yaml",
            HEAD.replace("ConfigMap", "Secret").replace("data", "stringData")
            + "  a.yaml: |\n    - a\n<L>    - b\n<U>",
            "    - {url: db, pin: %s}\n",
        ),
    ],
)
def test_warning_shows_no_secret(name: str, form: str, item: str | None) -> None:
    table = "{url = 'db', pin = 'hunter2%s'}"
    items = (item % "hunter2a", item % "hunter2b") if item else (", " + table % 1, table % 2 + ", ")
    merged = added(name, form, *items)
    assert len(merged.warnings) == 1
    assert "hunter2" not in merged.warnings[0] + merged.notes


@pytest.mark.integration
@pytest.mark.parametrize(
    ("key", "shorter", "longer", "combines"),
    [
        ("hosts", "[a, c]", "[a, b, c]", True),
        ("rules", "[{verbs: [get], resources: [a]}]", "[{verbs: [get], resources: [a, b]}]", True),
        ("hosts", "[c, a]", "[a, b, c]", False),
        ("hosts", "[]", "[a]", False),
        ("rules", "[{verbs: [get], apiGroups: [a]}]", "[{verbs: [get], apiGroups: [a, b]}]", True),
        ("loadBalancerSourceRanges", "[10.0.0.0/8]", "[10.0.0.0/8, 0.0.0.0/0]", False),
        ("capabilities", "{add: [CHOWN]}", "{add: [CHOWN, SYS_ADMIN]}", False),
        ("capabilities", "{drop: [CHOWN]}", "{drop: [CHOWN, SYS_ADMIN]}", True),
        ("allowedUsers", "[a]", "[a, b]", False),
        ("namespaces", "[a]", "[a, b]", False),
        ("command", "[run]", "[run, fast]", False),
        ("extraArgs", "[run]", "[run, fast]", False),
        ("options", "[-v]", "[-v, -x]", False),
    ],
)
def test_longer_of_two_new_lists_stays(key, shorter, longer, combines) -> None:
    for lists in ((shorter, longer), (longer, shorter)):
        merged = Result("a.yaml", "a: 1\n", *(f"a: 1\n{key}: {items}\n" for items in lists))
        assert bool(merged.collisions) is not combines
        assert not combines or merged.text == f"a: 1\n{key}: {longer}\n"


@pytest.mark.parametrize(
    ("upstream", "local", "warns"),
    [
        ("  paused: true\n", "  paused: {{ .Values.paused }}\n", True),
        ("  {{- if .Values.a }}\n  paused: true\n  {{- end }}\n", "  paused: false\n", True),
        ("  paused: true\n", "  other:\n    paused: true\n", False),
    ],
)
def test_key_that_both_sides_add_to_a_template_warns(upstream, local, warns) -> None:
    branches = "  {{- if .Values.b }}\n  size: 1\n  {{- else }}\n  size: 2\n  {{- end }}\n"
    form = "kind: Deployment\nspec:\n<L>  replicas: 1\n" + branches + "  last: 1\n<U>"
    merged = added("templates/web.yaml", form, upstream, local)
    assert [w.startswith("broken-file") and "`paused`" in w for w in merged.warnings] == [
        True
    ] * warns


@pytest.mark.usefixtures("processes")
def test_merge_driver_warns_of_a_key_that_both_branches_add(tmp_path, monkeypatch, capsys) -> None:
    monkeypatch.chdir(tmp_path)
    form = "spec:\n{}  {{{{- if .Values.a }}}}\n  a: 1\n  {{{{- end }}}}\n  b: 1\n{}".format
    texts = form("", ""), form("  paused: true\n", ""), form("", "  paused: false\n")
    for name, text in zip("oab", texts, strict=True):
        Path(name).write_text(text)
    assert driver.main(["o", "a", "b", "templates/web.yaml"]) == 0
    assert "broken-file: duplicate key `paused` (line 7)" in capsys.readouterr().err


APART = "[main]\n<L>a=1\nb=2\nc=3\n<U>\n[other]\nlimit=1\n"


@pytest.mark.integration
@pytest.mark.parametrize("name", ["my.cnf", "setup.cfg", "app.conf", "app.service", "settings"])
@pytest.mark.parametrize("winner", ["upstream", "local"])
@both_ways
def test_option_with_two_values_collides(name: str, winner: str, embedded: bool) -> None:
    sides = "limit=100\nnew=1\n", "limit = 500\n"
    merged = added(name, APART, *sides, embedded=embedded, on_conflict=winner)
    main = read_ini(merged.text)["main"]
    assert (main["limit"], main["new"]) == ("100" if winner == "upstream" else "500", "1")
    assert len(merged.collisions) == 1


@pytest.mark.parametrize(
    ("name", "form", "upstream", "local"),
    [
        ("my.cnf", APART, "max-connections=1\n", "max_connections=2\n"),
        ("a.cfg", APART, "# why\ndeps =\n  a\n", "deps =\n  b\n"),
        ("redis.conf", "<L>port 1\nsave 1 1\nsave 2 2\n<U>", "maxmemory 1g\n", "maxmemory 2g\n"),
        ("a.conf", "server {\n<L>  listen 80;\n<U>}\n", "  gzip on;\n", "  gzip off;\n"),
        ("a.conf", "<L>a 1;\n<U>", "map $a {\n  b 1;\n}\n", "map $a {\n  b 2;\n}\n"),
        ("settings", "\ufeff" + APART, "x=1\n", "x=2\n"),
        ("a.properties", "<L>a=1\na=2\n<U>", "x=a #1\n", "x=a #2\n"),
        ("a.properties", "<L>a=1\na=2\n<U>", "x:1\n", "x 2\n"),
    ],
)
def test_collision_holds_the_entire_statement(name, form, upstream, local) -> None:
    merged = added(name, form, upstream, local, on_conflict="upstream")
    assert [(c.upstream, c.local) for c in merged.collisions] == [(upstream, local)]
    assert merged.text == form.replace("<L>", upstream).replace("<U>", "")


@pytest.mark.parametrize("form", ["[a]\nb=1\n<L><U>", "<L>[a]\nb=1\n<U>", "<U>[a]\nb=1\n<L>"])
def test_section_that_both_sides_add_has_the_options_of_both(form: str) -> None:
    merged = added("a.cfg", form, "[n]\nup=1\nx=1\ny=1\n", "[n]\nx=1\ny=2\nown=1\n")
    assert read_ini(merged.text)["n"] == {"x": "1", "y": "2", "own": "1", "up": "1"}
    assert [(c.upstream, c.local) for c in merged.collisions] == [("y=1\n", "y=2\n")]


def test_files_that_both_sides_create_collide() -> None:
    merged = Result("a.conf", None, "server {\n  listen 1;\n}\n", "server {\n  listen 2;\n}\n")
    assert len(merged.collisions) == 1


def test_toml_array_keeps_the_comments_of_both_sides() -> None:
    form, items = "l = [\n  'a',\n<L><U>]\n", ("  # why\n  'up',\n", "  'own', # ours\n")
    assert added("a.toml", form, *items).text == form.replace("<L><U>", items[1] + items[0])


def test_option_with_two_values_gets_conflict_markers() -> None:
    merged = added("my.cnf", APART, "x=1\n", "x=2\n", conflict_markers=True)
    assert merged.text.startswith("[main]\n<<<<<<< local\nx=2\n=======\nx=1\n>>>>>>> upstream\na=1")


def test_key_collides_in_properties_that_repeat_a_different_key() -> None:
    merged = added("a.properties", "<L>a=1\na=2\nb=3\n<U>", "x=up\n", "x=own\n")
    assert javaproperties.loads(merged.text)["x"] == "own"
    assert len(merged.collisions) == 1


@both_ways
def test_option_added_on_both_sides_is_kept_once(embedded: bool) -> None:
    merged = added("my.cnf", APART, "# theirs\nx=1\ny=2\n", "x = 1\n", embedded=embedded)
    assert merged.text == APART.replace("<L>", "x = 1\n").replace("<U>", "y=2\n")
    assert not merged.collisions + merged.warnings


@pytest.mark.integration
@pytest.mark.parametrize(
    ("name", "form", "upstream", "local", "warns"),
    [
        ("a.service", APART, "Environment=A=1\n", "Environment=B=1\n", False),
        ("a.service", APART, "Environment=A=1\n", "Environment=A=2\n", True),
        ("my.cnf", APART, "replicate-do-db=a\n", "replicate-do-db=b\n", False),
        ("php.ini", APART, "extension=gd\n", "extension=intl\n", False),
        ("a.conf", APART + "peer=a\npeer=b\n", "peer=c\n", "peer=d\n", False),
        ("a.conf", "a {\n<L>  b 1;\n<U>}\n", "  add_header A 1;\n", "  add_header A 2;\n", True),
        ("a.conf", "a {\n<L>  b 1;\n}\nc {\n  b 1;\n<U>}\n", "  x 1;\n", "  x 2;\n", False),
    ],
)
@both_ways
def test_repeatable_options_from_both_sides_are_kept(
    name, form, upstream, local, warns, embedded
) -> None:
    merged = added(name, form, upstream, local, embedded=embedded)
    assert merged.text == form.replace("<L>", local).replace("<U>", upstream)
    assert not merged.collisions
    assert len(merged.warnings) == warns


NGINX = "server {\n  listen 80;\n  location / {\n    root /a;\n  }\n<L><U>}\n"
LOCATION = "  location /%s {\n    root /a;\n  }\n"
FILTERS = "[INPUT]\n    Name tail\n\n<L><U>[OUTPUT]\n    Name stdout\n"
FILTER = "[FILTER]\n    Name %s\n    Match *\n    Remove %s\n\n"
ZONE = "%s:53 {\n    forward . 10.0.0.1\n}\n"


@pytest.mark.integration
@pytest.mark.parametrize(
    ("name", "form", "upstream", "local", "warns"),
    [
        ("default.conf", NGINX, LOCATION % "up", LOCATION % "own", False),
        ("serverBlock", NGINX, LOCATION % "up", "  gzip on;\n", False),
        ("filters", FILTERS, FILTER % ("nest", "a"), FILTER % ("modify", "a"), False),
        ("filters", FILTERS, FILTER % ("modify", "a"), FILTER % ("modify", "b"), True),
        ("Corefile", ".:53 {\n    errors\n}\n<L><U>", ZONE % "up", ZONE % "own", False),
        ("Corefile", ".:53 {\n    errors\n<L><U>}\n", "    loop\n", "    log\n", False),
        ("my.cnf", "[a]\nb=1\n<L><U>", "up=1\n", "own=1\n", False),
        ("tox.ini", "[a]\ndeps =\n  b\n<L><U>c = 1\n", "  up\n", "  own\n", False),
        (
            "a.toml",
            "[[a]]\nname = 'b'\n<L><U>",
            "[[a]]\nname = 'c'\n",
            "[[a]]\nname = 'd'\n",
            False,
        ),
    ],
)
@both_ways
def test_blocks_at_one_point_both_stay(name, form, upstream, local, warns, embedded) -> None:
    merged = added(name, form, upstream, local, embedded=embedded)
    assert merged.text == form.replace("<L>", local).replace("<U>", upstream)
    assert not merged.collisions
    assert "check the order" in merged.notes
    assert len(merged.warnings) == warns


def test_new_option_stays_above_the_other_sides_new_section() -> None:
    merged = added("my.cnf", "[a]\nb=1\n<L><U>", "c=1\n", "\n[own]\nd=1\n")
    assert read_ini(merged.text) == {"a": {"b": "1", "c": "1"}, "own": {"d": "1"}}


@pytest.mark.integration
@pytest.mark.parametrize(
    ("name", "form", "upstream", "local"),
    [
        ("run.sh", "A=1\n<L><U>B=2\n", "C=1\n", "D=1\n"),
        ("start", "#!/bin/sh\nA=1\n<L><U>", "C=1\n", "D=1\n"),
        ("start", "set -e;\necho a;\n<L><U>", "rm x;\n", "cd y;\n"),
        ("news", "[Unreleased]\nSome words.\n<L><U>", "One line.\n", "Other words.\n"),
        ("message", "Hello,\n<L><U>and goodbye.\n", "One line.\n", "Another.\n"),
        ("a.conf", NGINX, LOCATION % "x", LOCATION.replace("/a", "/b") % "x"),
        ("a.conf", NGINX, "  allow 10.0.0.1;\n", "  deny all;\n"),
        ("a.conf", NGINX, "  if ($a) {\n", "  gzip on;\n"),
        ("a.conf", "log_format a\n  '$a'\n<L><U>  '$b';\n", "  '$c'\n", "  '$d'\n"),
        ("my.cnf", "[a]\nb=1\n<L><U>c=1\n", "[up]\nd=1\n", "e=1\n"),
    ],
)
@both_ways
def test_other_insertions_at_one_point_collide(name, form, upstream, local, embedded) -> None:
    assert len(added(name, form, upstream, local, embedded=embedded).collisions) == 1


@pytest.mark.integration
@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [
        ("['a']", "['a', 'b']", "['a', 'c'] # ours", ["a", "c", "b"]),
        ("['a', 'b']", "['b', 'x']", "['x', 'a', 'b']", None),
        ("[\n  'a',\n  'b',\n]", "[\n  'b',\n]", "[\n  'a',\n  'b', # why\n  'c',\n]", ["b", "c"]),
        ("[\n  1,\n  2,\n]", "[\n  1,\n  2,\n  3,\n]", "[\n  1,\n  3,\n  2,\n]", [1, 3, 2]),
        ("[{n = 1}]", "[{n = 1}, {n = 2}]", "[{n = 0}, {n = 1}]", [{"n": n} for n in range(3)]),
    ],
)
@both_ways
def test_toml_arrays_combine_like_yaml_lists(original, upstream, local, expected, embedded) -> None:
    texts = [f"[t]\nl = {array}\n" for array in (original, upstream, local)]
    as_yaml = Result("a.yaml", *(yaml.safe_dump(tomllib.loads(text)) for text in texts))
    merged = Result("a.toml", *texts, embedded=embedded)
    assert tomllib.loads(merged.text) == yaml.safe_load(as_yaml.text)
    assert expected is None or tomllib.loads(merged.text)["t"]["l"] == expected
    assert not merged.collisions
    assert merged.text.count("#") == local.count("#")


def test_two_versions_in_a_toml_array_collide_or_warn() -> None:
    edited = Result("a.toml", *(f"l = ['a', 'click>={n}']\n" for n in (7, 8, 9)))
    assert len(edited.collisions) == 1
    (warning,) = added("a.toml", "l = ['a'<L><U>]\n", ", 'rich>=12'", ", 'rich>=13'").warnings
    assert "rich>=12" in warning
    assert "rich>=13" in warning


def test_subtable_collides_with_the_removal_of_its_table() -> None:
    kept, table, sub = "[tool.b]\nx = 1\n", "[tool.a]\ny = 1\n", "[tool.a.sub]\nz = 1\n"
    for sides in ((kept, kept + table + sub), (kept + table + sub, kept)):
        merged = Result("a.toml", kept + table, *sides)
        assert merged.collisions
        assert merged.text == sides[1]
    sibling = Result("a.toml", "v = 1\n" + table, "v = 1\n", "v = 1\n" + table + kept)
    assert (sibling.text, sibling.collisions) == ("v = 1\n" + kept, [])


def test_comment_does_not_end_a_multi_line_value() -> None:
    form = "[t]\ndeps =\n  a\n  # why\n  b\n%sname = x\n"
    merged = Result("tox.ini", form % "", "[t]\nname = x\n", form % "  mine\n")
    assert read_ini(merged.text)["t"]["deps"].split() == ["a", "b", "mine"]
    assert len(merged.collisions) == 1


@pytest.mark.parametrize("is_local", [True, False], ids=["local", "upstream"])
@pytest.mark.parametrize("comment", ["# New\n", "# Old\n# More\n"])
def test_comment_stays_above_an_uncommented_setting(is_local: bool, comment: str) -> None:
    form = "[s]\na = 1\n\n%s%s\n\n# Last\n;b = 1\n"
    original = form % ("# Old\n", ";url = a")
    sides = [form % (comment, ";url = a"), form % ("# Old\n", "url = b")]
    merged = Result("a.ini", original, *(sides if is_local else sides[::-1]))
    assert merged.text == form % (comment, "url = b")


@pytest.mark.usefixtures("processes")
def test_warning_names_both_items_in_the_merge_driver(tmp_path, monkeypatch, capsys) -> None:
    monkeypatch.chdir(tmp_path)
    Path("base").write_text("sources:\n- path: a\n- path: b\n")
    Path("ours").write_text(f"sources:\n- {SOURCE % 'v1'}\n- path: a\n- path: b\n")
    Path("theirs").write_text(f"sources:\n- path: a\n- path: b\n- {SOURCE % 'v2'}\n")
    assert driver.main(["base", "ours", "theirs", "app.yaml"]) == driver.CLEAN
    output = capsys.readouterr().err
    assert "possible-duplicate" in output
    assert '`sources[+2]` has `targetRevision` `"v2"` (local: `"v1"`)' in output


SETTINGS = {
    "env": ("env", lambda name, value: [{"name": name, "value": value}]),
    "flag": ("args", lambda name, value: [f"--{name}={value}"]),
    "two words": ("args", lambda name, value: [f"--{name}", value]),
}


def pod(style: str, settings: str) -> str:
    """Write settings such as `a1 b2` as the variables or flags of a container."""
    field, items_of = SETTINGS[style]
    container = {"name": "c", field: [i for word in settings.split() for i in items_of(*word)]}
    head = "apiVersion: v1\nkind: PodTemplate\nmetadata:\n  name: p\n"
    return head + yaml.dump({"template": {"spec": {"containers": [container]}}})


def merge_branches(style: str, *versions: str) -> tuple[int, str]:
    for name, settings in zip(("base", "ours", "theirs"), versions, strict=True):
        Path(name).write_text(pod(style, settings))
    return driver.main(["base", "ours", "theirs", "pod.yaml"]), Path("ours").read_text()


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize("style", SETTINGS)
def test_setting_that_both_branches_repeat_is_added_once(style, tmp_path, monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)
    merged = merge_branches(style, "a1 b1 c1 d1", "a1 b1 a1 c1 d1", "a1 b1 c1 d1 a1")
    assert merged == (driver.CLEAN, pod(style, "a1 b1 a1 c1 d1"))


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize("ours", ["a1 b1 a2 c1 d1", "a2 b1 c1 d1"], ids=["repeated", "edited"])
@pytest.mark.parametrize("style", SETTINGS)
def test_repeat_that_overrides_our_value_is_reported(style, ours, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    status, _ = merge_branches(style, "a1 b1 c1 d1", ours, "a1 b1 c1 d1 a3")
    collides = style == "env" and "a1" in ours
    assert status == (driver.CONFLICT if collides else driver.CLEAN)
    assert capsys.readouterr().err.count("possible-duplicate") == (0 if collides else 1)


@pytest.mark.parametrize("sides", [*permutations(["a2 b1 a1 c1", "b1 a1 c1 a2"])], ids=str)
@pytest.mark.parametrize("style", SETTINGS)
def test_equal_repeats_before_and_after_the_setting_are_reported(style, sides) -> None:
    merged = Result("pod.yaml", *(pod(style, side) for side in ("b1 a1 c1", *sides)))
    assert [w.split()[0] for w in merged.warnings] == ["possible-duplicate"]


@pytest.mark.integration
@pytest.mark.parametrize("sides", [*permutations(["b1 c1 d1", "a1 b1 c1 d1 a2"])], ids=str)
@pytest.mark.parametrize("style", SETTINGS)
def test_repeat_of_a_setting_that_the_other_side_deletes_is_reported(style, sides) -> None:
    merged = Result("pod.yaml", *(pod(style, side) for side in ("a1 b1 c1 d1", *sides)))
    assert merged.text == pod(style, "b1 c1 d1 a2")
    assert [w.split()[0] for w in merged.warnings] == ["possible-duplicate"]


@pytest.mark.parametrize("style", ["flag", "two words"])
def test_flag_that_the_original_repeats_takes_both_additions_silently(style) -> None:
    sides = "a1 a2 b1 c1", "a1 a2 b1 c1 a3", "a1 a2 a4 b1 c1"
    merged = Result("pod.yaml", *(pod(style, side) for side in sides))
    assert (merged.text, merged.warnings) == (pod(style, "a1 a2 a4 b1 c1 a3"), [])


def pod_with_ports(ports: str) -> str:
    items = "".join(f"    - containerPort: {port}\n" for port in ports.split())
    head = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: a\nspec:\n  containers:\n"
    return f"{head}  - name: a\n    ports:\n{items}"


@pytest.mark.integration
@pytest.mark.parametrize(
    ("upstream", "local", "warnings"),
    [
        pytest.param("1 20 3", "1 21 3", 1, id="different-replacements"),
        pytest.param("1 20 30", "1 21 31", 2, id="two-neighbours"),
        pytest.param("10 20 3", "1 21 3", 1, id="beside-a-replacement-on-one-side"),
        pytest.param("1 20 3", "1 20 3", 0, id="same-replacement"),
        pytest.param("1 20 3", "1 3", 0, id="one-side-only-removes"),
        pytest.param("1 3 20", "1 3 21", 0, id="additions-elsewhere"),
        pytest.param("1 2 20 3", "1 2 21 3", 0, id="nothing-removed"),
    ],
)
def test_two_replacements_of_a_keyed_item_are_reported(upstream, local, warnings) -> None:
    for sides in permutations([upstream, local]):
        merged = Result("pod.yaml", *map(pod_with_ports, ("1 2 3", *sides)))
        duplicates = [w for w in merged.warnings if w.startswith("possible-duplicate")]
        assert len(duplicates) == warnings
        assert all("both sides replaced `ports[containerPort=" in w for w in duplicates)
