"""Properties, env, INI and TOML merge by key, as files and as ConfigMap values."""

import configparser
import io
import random
import tomllib
from pathlib import Path
from textwrap import indent

import dotenv
import javaproperties
import pytest
import yaml

from pkgupdate import Policy, Target, merge_package, merge_yaml
from pkgupdate.merge.decisions import FreeValue

HEAD = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\ndata:\n"


def merge(name: str, *texts: str, embedded: bool = False, **options):
    """Return the merged text and the kind of decision for each key."""
    file = "a.yaml" if embedded else name
    if embedded:
        texts = tuple(f"{HEAD}  {name}: |2+\n{indent(text, '    ')}" for text in texts)
    merged = merge_package(*({file: t.encode()} for t in texts), policy=Policy(**options))
    text = merged.changes[0].after.content.decode() if merged.changes else texts[2]
    kinds = {p.path[2 * embedded :]: p.kind for d in merged.decisions for p in d.places}
    return yaml.safe_load(text)["data"][name] if embedded else text, kinds


def read_ini(text: str) -> dict:
    parser = configparser.ConfigParser(interpolation=None)
    parser.read_string(text)
    return {name: dict(parser[name]) for name in parser.sections()}


FORMATS = {
    "properties": (javaproperties.loads, ["=", " = ", ": ", " "], ["%d", "a=%d #x", "%d,\\\n  b"]),
    "env": (
        lambda text: dict(dotenv.dotenv_values(stream=io.StringIO(text))),
        ["="],
        ["%d", "'%d #x'", '"%d\nb=c"'],
    ),
    "ini": (read_ini, ["=", " = ", ": "], ["%d", "a=%d", "%d\n  b = c"]),
    "toml": (tomllib.loads, ["=", " = "], ["%d # x", "{a = %d}", "[\n  %d,\n]", '"""\n[%d]\n"""']),
}


@pytest.mark.integration
@pytest.mark.parametrize("format", FORMATS)
def test_independent_edits_merge(format: str) -> None:
    read, separators, values = FORMATS[format]
    rng = random.Random(format)
    headers = ["[a]\n", "\n[b.c]\n", "\n[d]\n"] if format in ("ini", "toml") else [""]

    def entry(key: int) -> str:
        comment = rng.choice(["", "", "\n", f"# about {key}, {rng.random()}\n"])
        return f"{comment}k{key}{rng.choice(separators)}{rng.choice(values) % rng.randrange(99)}\n"

    def write(entries: dict[int, str], shuffles: bool = False) -> str:
        keys = rng.sample([*entries], len(entries)) if shuffles else sorted(entries)
        return "".join(
            header + "".join(entries[k] for k in keys if k % len(headers) == n)
            for n, header in enumerate(headers)
        )

    for _ in range(120):
        original = {key: entry(key) for key in rng.sample(range(16), 9)}
        edits: list[dict[int, str]] = [{}, {}]
        for key in rng.sample(range(16), 7):
            rng.choice(edits)[key] = rng.choice(["", entry(key), entry(key)])
        texts = [write(original), *(write(original | e, rng.random() < 0.3) for e in edits)]
        text, kinds = merge(f"app.{format}", *texts, embedded=rng.random() < 0.5)
        expected = write(original | edits[0] | edits[1])
        assert read(text) == read(expected), texts
        assert "collision" not in kinds.values(), texts
        assert sorted(filter(None, text.split("\n"))) == sorted(
            filter(None, expected.split("\n"))
        ), texts


@pytest.mark.parametrize("embedded", [False, True])
@pytest.mark.parametrize("format", FORMATS)
class TestEveryFormat:
    @pytest.mark.parametrize(
        "texts",
        [
            ("a=1\n", "a=1\n\n# u\nu=1\n", "a=1\n\n# l\nl=1\n", "a=1\n\n# l\nl=1\n\n# u\nu=1\n"),
            ("b=1\n# x\na=1\n", "b=2\n# y\na=1\n", "# x\na = 1\nb = 1\n", "# y\na = 1\nb = 2\n"),
            ("a=1\nb=1\nc=1\n", "a=1\nc=1\n", "#a=1\nb=1\nc=1\n", "#a=1\nc=1\n"),
            ("a=1\n", "a=1\n# n\nn=1\n", "# n\nn=1\na=1\n", "# n\nn=1\na=1\n"),
        ],
    )
    def test_comments_and_layout_of_config_files_are_kept(
        self, format: str, embedded: bool, texts: tuple[str, ...]
    ) -> None:
        assert merge(f"a.{format}", *texts[:3], embedded=embedded)[0] == texts[3]

    def test_a_key_added_twice_collides(self, format: str, embedded: bool) -> None:
        found = merge(f"a.{format}", "a=1\n", "a=1\nn=2\n", "n=3\na=1\n", embedded=embedded)
        assert found == (f"n={2 if embedded else 3}\na=1\n", {("n",): "collision"})

    def test_protected_keys_are_withheld(self, format: str, embedded: bool) -> None:
        name, old = f"a.{format}", "a=1\nb=1\n"
        options = {
            "embedded": embedded,
            "protected": [Target("*", ("data", name, "a") if embedded else "a")],
        }
        assert merge(name, old, "a=2\nb=2\n", old, **options) == (
            "a=1\nb=2\n",
            {("a",): "withheld", ("b",): "applied"},
        )
        assert merge(name, old, "a=2\nb=2\nb=3\n", old, **options) == (old, {(): "withheld"})


def test_key_added_by_both_sides_in_a_config_map_appears_once() -> None:
    (case,) = (Path(__file__).parents[3] / "testdata/cases/rules").glob("N87-*")
    texts = [(case / f"{side}.yaml").read_text() for side in ("original", "upstream", "local")]
    merged = merge_yaml(*texts, policy=Policy(on_conflict="local"))
    assert merged.text == (case / "expected.local-wins.yaml").read_text()


@pytest.mark.parametrize("format", FORMATS)
def test_local_encoding_details_survive(format: str) -> None:
    text, _ = merge(f"a.{format}", "a=1\nb=1\n", "a=2\nb=1\nc=1\n", "\ufeffa=1\r\nb=2")
    assert text == "\ufeffa=2\r\nb=2\r\nc=1"


def test_repeated_keys_merge_by_line() -> None:
    text = "ext=a\next=b\nx={}\ny={}\n".format
    assert merge("php.ini", text(1, 1), text(2, 1), text(1, 2)) == (text(2, 2), {(): "applied"})


def test_sections_are_added_and_deleted() -> None:
    a, b, c, d = (f"\n# {name}\n[{name}]\nx = 1\ny = 1\n" for name in "abcd")
    assert merge("a.ini", a + b, a + b + c, b + d)[0] in (b + d + c, b + c + d)
    edited = a + b.replace("x = 1", "x = 2")
    assert merge("a.ini", a + b, a, edited) == (
        edited,
        dict.fromkeys([("b", "x"), ("b", "y")], "collision"),
    )


def test_toml_arrays_and_dotted_keys_merge() -> None:
    text = 'a."b.c" = {0}\nl = [\n  1{0},\n  2{1},\n]\n[[t.u]]\nx = {0}\n[[t.u]]\ny = {1}\n'.format
    merged, kinds = merge("a.toml", text(1, 1), text(2, 1), text(1, 2))
    assert (merged, [*kinds]) == (text(2, 2), [("a", "b.c"), ("l",), ("t", "u")])


@pytest.mark.parametrize("embedded", [False, True])
def test_toml_stays_valid(embedded: bool) -> None:
    old = "x = 1\ny = 1\n"
    text, kinds = merge("a.toml", old, f"a = 1\n{old}", f"{old}[a]\nb = 1\n", embedded=embedded)
    assert tomllib.loads(text)
    assert "collision" in kinds.values()


@pytest.mark.parametrize("values", [("YT0x", "YT0y", "YT0z"), ("YT0xCg==", "YT0yCg==", "YT0zCg==")])
def test_base64_value_is_atomic(values: tuple[str, ...]) -> None:
    texts = [f"kind: Secret\ndata:\n  a.properties: {value}\n" for value in values]
    assert merge_yaml(*texts).text == texts[2]


@pytest.mark.parametrize("rest", ["", "data:\n  b: c\n"])
def test_a_protected_key_survives_deletion_of_its_string(rest: str) -> None:
    old, policy = "x: 1\ndata:\n  a.env: A=1\n", Policy(protected=[Target("*", 'data["a.env"].A')])
    assert "A=1" in merge_yaml(old, f"x: 1\n{rest}", old, policy=policy).text


def test_a_key_written_with_an_escape_can_be_protected() -> None:
    old, new = "a\\:b=1\nc=1\n", "a\\:b=2\nc=2\n"
    text, _ = merge("a.properties", old, new, old, protected=[Target("*", ("a:b",))])
    assert text == "a\\:b=1\nc=2\n"


@pytest.mark.parametrize("name", ["a.env", "a.ini"])
def test_trailing_spaces_are_not_an_edit(name: str) -> None:
    assert merge(name, "a=1\n", "a=2\n", "a=1  \n") == ("a=2\n", {("a",): "applied"})


def test_a_file_with_cr_line_endings_is_not_one_comment() -> None:
    assert ("a",) not in merge("a.env", "# c\na=1\n", "# c\na=2\n", "# c\ra=1\r")[1]


@pytest.mark.parametrize(("name", "written"), [("a.env", "x y"), ("a.toml", '"x y"')])
def test_custom_value_is_written_in_the_file_format(name: str, written: str) -> None:
    choices = {(name, "", "a", "value"): FreeValue("x y")}
    assert merge(name, "a=1\n", "a=2\n", "a=3\n", choices=choices)[0] == f"a={written}\n"


@pytest.mark.parametrize(
    ("name", "key", "is_secret"),
    [("a.toml", "private.key", True), ("secrets.env", "A", True), ("a.env", "A", False)],
)
def test_secret_keys_are_flagged(name: str, key: str, is_secret: bool) -> None:
    (decision,) = merge_package(*({name: f"{key}={n}\n".encode()} for n in range(3))).decisions
    assert decision.is_secret is is_secret


def test_a_new_paragraph_keeps_its_blank_line() -> None:
    upstream = "A=1\n\nN=1\n\nB=2\nC=1\n"
    text, _ = merge(".env", "A=1\n\nB=1\nC=1\n", upstream, "A=1\n\nB=1\nC=2\n")
    assert text == upstream.replace("C=1", "C=2")


@pytest.mark.parametrize("embedded", [False, True])
def test_an_env_variable_without_a_value_is_a_key(embedded: bool) -> None:
    base = "A=1\nHOME\nB=1\n"
    text, kinds = merge("a.env", base, f"{base}N=1\n", f"N=2\n{base}", embedded=embedded)
    assert (text.count("N="), kinds) == (1, {("N",): "collision"})


def test_a_variable_is_not_used_above_its_definition() -> None:
    local = "A=1\nB=2\nN=1\n"
    text, kinds = merge("a.env", "A=1\nB=2\n", "N=1\nA=${N}\nB=2\n", local)
    assert (text, [*kinds.values()]) == (local, ["collision"])


def test_a_latin_1_file_collides_with_the_cause() -> None:
    merged = merge_package(*({"a.properties": b"a=\xe9%d\n" % n} for n in range(3)))
    assert "Latin-1" in merged.decisions[0].note
