"""A question offers what its answers write."""

import pytest
import yaml

from pkgupdate import merge_yaml
from pkgupdate.cli.ask import Dialog, prompt_for_decisions
from pkgupdate.document.values import to_plain
from pkgupdate.git.driver.branch_merge import merge_file
from pkgupdate.git.resolve.open_files import OpenFile
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.report.report import ItemCache, make_report
from pkgupdate.review.questions import questions_about


def collisions(texts, name="a.yaml"):
    return [d for d in merge_yaml(*texts, name=name).decisions if d.kind is Kind.COLLISION]


def offered_and_written(texts, answer, name="a.yaml"):
    (question,) = questions_about(collisions(texts, name), ItemCache())
    offer = question.offers[answer]
    policy = Policy(choices={question.decision.key: offer.choice})
    return offer.value, merge_yaml(*texts, name=name, policy=policy).text


def screen(decisions, *answers, **options):
    shown, typed = [], iter(answers)

    def read(prompt):
        shown.append(prompt)
        return next(typed)

    choices = prompt_for_decisions(decisions, Dialog(read, shown.append, lambda _: None), **options)
    return shown, choices


def whole(image):
    return f"image: {image}\n"


def flag(image):
    return f"args:\n- --sidecar={image}\n"


def embedded(image):
    return f"values.yaml: |\n  a: b\n  image: {image}\n"


def split(image):
    repository, _, tag = image.partition(":")
    return f"image:\n  repository: {repository}\n  tag: {tag}\n  pullPolicy: Always\n"


def with_registry(image):
    registry, _, rest = image.partition("/")
    return f"{split(rest)}  registry: {registry}\n"


def kustomized(image):
    name, _, tag = image.partition(":")
    return f"images:\n- name: web\n  newName: {name}\n  newTag: {tag}\n"


FORMS = [whole, flag, embedded, split, with_registry, kustomized]
OLD, MOVED, MIRROR = "quay.io/shop/web", "ghcr.io/shop/web", "mirror.corp/shop/web"


@pytest.mark.integration
@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize(
    ("theirs", "ours", "taken"),
    [(MOVED, OLD, MOVED), (OLD, MIRROR, MIRROR), (MOVED, MIRROR, MIRROR)],
)
def test_local_keeps_the_whole_image_and_upstream_keeps_the_mirror(form, theirs, ours, taken):
    texts = [*map(form, (f"{OLD}:v1.0.0", f"{theirs}:v1.2.0", f"{ours}:v1.1.0"))]
    assert offered_and_written(texts, "local")[1] == texts[2]
    assert merge_yaml(*texts, policy=Policy(on_conflict="local")).text == texts[2]
    offered, written = offered_and_written(texts, "upstream")
    assert written == form(f"{taken}:v1.2.0") == merge_yaml(*texts).text
    parts = offered.values() if isinstance(offered, dict) else [offered]
    assert all(part in written for part in parts)


@pytest.mark.integration
@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("names", [(MOVED, OLD), (OLD, MIRROR), (MOVED, MIRROR)])
def test_each_side_of_a_git_conflict_is_that_branchs_image(form, names):
    texts = Sides(f"{OLD}:v1.0.0", f"{names[0]}:v1.2.0", f"{names[1]}:v1.1.0").map(form)
    merged = merge_file(texts, "a.yaml")
    assert (merged.upstream, merged.local) == (texts.upstream, texts.local)


@pytest.mark.parametrize("form", FORMS)
def test_a_git_merge_still_combines_a_new_name_with_a_new_tag(form):
    texts = Sides(f"{OLD}:v1.0.0", f"{OLD}:v1.2.0", f"{MIRROR}:v1.0.0").map(form)
    merged = merge_file(texts, "a.yaml")
    assert merged.is_clean and merged.local == form(f"{MIRROR}:v1.2.0")


@pytest.mark.parametrize("form", [whole, split])
def test_the_higher_version_still_keeps_the_other_branchs_mirror(form):
    texts = Sides(f"{OLD}:v1.0.0", f"{MIRROR}:v1.1.0", f"{OLD}:v1.2.0").map(form)
    merged = merge_file(texts, "a.yaml", policy=Policy(prefer_newer=True))
    assert merged.is_clean and merged.local == form(f"{MIRROR}:v1.2.0")


def test_the_prompt_shows_the_mirror_that_upstreams_tag_gets():
    texts = map(whole, (f"{OLD}:1", f"{OLD}:3", f"{MIRROR}:2"))
    shown, _ = screen(collisions(texts), "u")
    assert f"  > u writes  {MIRROR}:3" in shown


def test_reports_do_not_carry_what_only_questions_need():
    texts = [f"a: |\n  x\n  password: hunter2\n{line}  y\n" for line in ("", "  b\n", "  c\n")]
    assert "hunter2" in repr(collisions(texts))
    assert "hunter2" not in repr(make_report("merge", collisions(texts), []).items)


def test_lines_that_both_sides_added_can_be_kept():
    texts = [f"first\n{line}last\n" for line in ("", "theirs\n", "ours\n")]
    offered, written = offered_and_written(texts, "both", "run.sh")
    assert (offered, written) == ("ours\ntheirs\n", "first\nours\ntheirs\nlast\n")
    assert merge_yaml(*texts, name="run.sh").text == texts[2]


@pytest.mark.integration
@pytest.mark.parametrize(
    ("upstream", "local", "both"),
    [
        ("[--a]", "[--b]", ["--b", "--a"]),
        ("[--a, x, --c]", "[--c, --b, x]", ["--c", "--b", "x", "--a", "x"]),
        ("[--port, a]", "[--port, b]", None),
        ("[--port=1]", "[--port=2]", None),
        ("[serve]", "[--b]", None),
        ("[--a]", "[--a, --b]", None),
    ],
)
def test_items_that_both_sides_added_can_be_kept_unless_they_contradict(upstream, local, both):
    texts = ["a: 1\n", f"a: 1\nargs: {upstream}\n", f"a: 1\nargs: {local}\n"]
    (question,) = questions_about(collisions(texts), ItemCache())
    assert ("both" in question.offers) == (both is not None)
    if both:
        offered, written = offered_and_written(texts, "both")
        assert to_plain(offered) == yaml.safe_load(written)["args"] == both


def conflict(name, above, ours, theirs, below="", base=""):
    text = f"{above}<<<<<<< a\n{ours}||||||| base\n{base}=======\n{theirs}>>>>>>> b\n{below}"
    return OpenFile(name, text, {})


@pytest.mark.integration
@pytest.mark.parametrize(
    ("file", "is_valid"),
    [
        (conflict("a.yaml", "env:\n", "  - name: a\n    value: x\n", "  - name: b\n"), True),
        (conflict("a.yaml", "a:\n  b:\n", "    c: 1\n  d: 1\n\n", "  e: 1\n"), False),
        (conflict("a.yaml", "a:\n  b:\n    z: 1\n", "    c: 1\n  d: 1\n\n", "  e: 1\n"), True),
        (conflict("a.yaml", "env:\n", "- name: a\n", "- name: b\n", "  value: x\n"), False),
        (conflict("a.yaml", "env:\n", "- {name: a, value: x}\n", "- {name: a, value: y}\n"), False),
        (conflict("a.yaml", "args:\n", "- --port=1\n", "- --port=2\n"), False),
        (conflict("a.yaml", "args:\n", "- --port\n- a\n", "- --port\n- b\n"), False),
        (conflict("a.yaml", "args:\n- --v=1\n- --v=2\n", "- --a=1\n", "- --b=2\n"), True),
        (conflict("a.yaml", "", "a: 1\n", "a: 2\n"), False),
        (conflict("a.yaml", "", "a: 1\n", "b: 2\n", base="c: 1\n"), False),
        (conflict("a.yaml", "{{- if a }}\nb: [\n", "a: 1\n", "b: 2\n"), False),
        (conflict("a.json", "{\n", '"a": 1\n', '"b": 2\n', "}\n"), False),
        (conflict("a.json", "{\n", '"a": 1,\n', '"b": 2,\n', '"c": 3}\n'), True),
        (conflict("a.env", "", "A=1\n", "A=2\n"), False),
        (conflict("a.txt", "a\r\n", "  b\r\n", "  c\r\n"), True),
    ],
)
def test_both_sides_of_a_conflict_block_are_offered_if_the_file_stays_valid(file, is_valid):
    shown, choices = screen(file.collisions(), "o", "s", are_lines=True)
    assert any("b[o]th" in line for line in shown) == bool(choices) == is_valid
    if is_valid:
        lines = file.text.splitlines(keepends=True)
        assert file.resolved_text(choices) == "".join(s for s in lines if s[0] not in "<|=>")


def test_sides_that_differ_only_in_indentation_are_shown_differently():
    file = conflict("a.yaml", "a:\n  b:\n", "    c: 1\n", "  c: 1\n", base="  c: 0\n")
    (decision,) = file.collisions()
    assert (decision.upstream, decision.local) == ("c: 1", "  c: 1")


@pytest.mark.integration
@pytest.mark.parametrize("absent", [None, 0, 1, 2])
@pytest.mark.parametrize("width", [5, 300])
def test_a_long_value_leaves_the_question_on_the_screen(absent, width):
    original, theirs, ours = (
        "" if side == absent else "".join(f"k{n}: {str(side) * width}\n" for n in range(80))
        for side in range(3)
    )
    file = conflict("a.yaml", "", ours, theirs, base=original)
    shown, _ = screen(file.collisions(), "d", "l", are_lines=True)
    prompt = next(n for n, line in enumerate(shown) if "[q]uit" in line)
    assert prompt < 22 and "a.yaml:1" in shown[1]
    assert "k79" in "\n".join(shown[prompt:])


def test_a_number_goes_to_that_question_and_the_others_follow():
    texts = [f"a: {n}\nb: {n}\nc: {n}\n" for n in range(3)]
    shown, choices = screen(collisions(texts), "2", "l", "u", "2", "u", "l")
    assert [line[1] for line in shown if line.endswith(" of 3")] == list("123121")
    assert [*choices.values()] == ["local", "upstream", "upstream"]


def config_with(**data):
    return yaml.safe_dump(
        {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "c"}, "data": data}
    )


@pytest.mark.parametrize(
    ("key", "upstream", "local", "both"),
    [
        ("paths", "/a\n/new\n/z\n", "/a\n/own\n/z\n", "/a\n/own\n/new\n/z\n"),
        ("paths", "/a\n/new\n", "/a\n", None),
        ("text", "a: 1\nb: new\n", "a: 1\nb: own\n", None),
        ("text", '{\n"a": 1\n}\n', '{\n"b": 1\n}\n', None),
        (
            "ca",
            "-----BEGIN A-----\nx\n-----END A-----\n",
            "-----BEGIN A-----\ny\n-----END A-----\n",
            None,
        ),
    ],
)
def test_both_is_offered_for_a_new_multi_line_key_if_the_result_is_valid(
    key, upstream, local, both
):
    texts = [config_with(k="v", **new) for new in ({}, {key: upstream}, {key: local})]
    (question,) = questions_about(collisions(texts), ItemCache())
    assert ("both" in question.offers) == (both is not None)
    if both:
        offered, written = offered_and_written(texts, "both")
        assert offered == yaml.safe_load(written)["data"][key] == both


@pytest.mark.parametrize("kind", ["ConfigMap", "Secret"])
def test_edit_of_a_deleted_resource_is_shown_without_secrets(kind):
    kept = config_with(k="v")
    resource = "---\napiVersion: v1\nkind: {}\nmetadata:\n  name: s\ndata:\n  level: {}\n"
    texts = [
        kept + resource.format(kind, "aW5mbw=="),
        kept,
        kept + resource.format(kind, "bG91ZA=="),
    ]
    shown = "\n".join(screen(collisions(texts), "d", "l")[0])
    assert "+  level: " in shown and ("bG91ZA==" in shown) == (kind == "ConfigMap")


@pytest.mark.parametrize(
    ("base", "original"),
    [
        ("a: 1\nb: old\nc: 1\n", "b: old"),
        ("b: old\na: 1\nc: 1\n", "b: old"),
        pytest.param("a: 0\nb: old\nc: 0\n", "b: old", id="the neighbours merged cleanly"),
        ("a: 1\nc: 1\n", "(absent)"),
        ("a: 1\nother: old\nc: 1\n", None),
        (None, None),
    ],
)
def test_original_is_that_of_the_same_field_or_omitted(base, original):
    text = "a: 1\n<<<<<<< ours\nb: own\n=======\nb: new\n>>>>>>> theirs\nc: 1\n"
    shown, _ = screen(OpenFile("a.yaml", text, {}, base).collisions(), "l", are_lines=True)
    rows = [line.split(None, 1)[1] for line in shown if line.lstrip().startswith("original")]
    assert rows == ([original] if original else [])
