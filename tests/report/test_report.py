"""Reports built directly from decisions and file changes."""

import json
from collections import Counter
from collections.abc import Iterator
from importlib.resources import files
from itertools import pairwise

import jsonschema
import pytest
import yaml
from rich.text import Text

from pkgupdate import merge_package
from pkgupdate.document.document import Document
from pkgupdate.document.values import MISSING, MaybeValue, from_plain, to_plain
from pkgupdate.field_paths import parse_pattern
from pkgupdate.merge.decisions import Decision, Kind, Rule, Subject
from pkgupdate.merge.origin import Origin, ValueSource
from pkgupdate.merge.text.diff import differing_words
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.planning.record import PackageRecord
from pkgupdate.report.as_json import render_json
from pkgupdate.report.brief import Names
from pkgupdate.report.display import as_yaml, cut_at_same_offsets, one_line, without_common_comment
from pkgupdate.report.fitting import COPIED, Page
from pkgupdate.report.markdown import render_markdown
from pkgupdate.report.report import Item, Report, StepLine, make_report
from pkgupdate.report.text import collision_block, render_text
from pkgupdate.report.unified import render_diff
from pkgupdate.verdict.notes import NamedNote, Note
from tests.support.reports import both_texts

WEB = "apps/Deployment/shop/web"


def decision(kind: Kind, rule: Rule, path: str = "", **more: object) -> Decision:
    defaults = {"file": "web.yaml", "resource": WEB}
    return Decision(kind, rule, path=parse_pattern(path), **(defaults | more))


def values(original: object, upstream: object, local: object, result: object) -> dict[str, object]:
    names = ("original", "upstream", "local", "result")
    sides = (original, upstream, local, result)
    return {
        n: MISSING if v is MISSING else from_plain(v) for n, v in zip(names, sides, strict=True)
    }


COLLISION = decision(Kind.COLLISION, Rule.EDIT_EDIT, "spec.replicas", **values(3, 4, 5, 4))
APPLIED = decision(
    Kind.APPLIED,
    Rule.UPSTREAM_ONLY,
    "spec.template.spec.containers[name=web].image",
    **values("nginx:1.25", "nginx:1.27", "nginx:1.25", "nginx:1.27"),
)
SECRET = decision(
    Kind.COLLISION,
    Rule.EDIT_EDIT,
    "data.password",
    file="secret.yaml",
    resource="Secret/shop/db",
    **values("b2xk", "bmV3", "bWluZQ==", "bmV3"),
)
PACKAGE = PackageRecord(
    "",
    "shop",
    "https://x:tok@example.com/o/r",
    "/shop",
    "resource-merge",
    "v1",
    "a" * 40,
    "v2",
    "b" * 40,
)


def report(*decisions: Decision, **more: object) -> Report:
    return make_report("update", decisions, more.pop("changes", ()), **more)


def block(made: Decision, page: Page) -> Iterator[Text]:
    item = Item.from_decision(made)
    return collision_block([item], page, Names([item]))


WRAPPED = {
    "a word is cut between its parts": (
        "    ~ functions-catalog/set-namespace:v0.4.1 → v0.4.5",
        ["    ~ functions-catalog/set-", "  namespace:v0.4.1 → v0.4.5"],
    ),
    "not in a key": ("  env containers[name=web]", ["  env containers[name=web]"]),
    "a sign is not left alone": (
        "~ spec.replicas.of.the.web.shop x",
        ["~ spec.replicas.of.the.web.", "  shop x"],
    ),
    "a word that fits the next line": (
        "some words, containers[name=web]",
        ["some words,", "  containers[name=web]"],
    ),
    "a long word": ("x" * 40, ["x" * 28, "  " + "x" * 12]),
    "wide characters": ("日本" * 10, ["日本" * 7, "  " + "日本" * 3]),
    "lines": ("a\nb", ["a", "  b"]),
    "an address": (
        "open http://localhost:8080/?token=abcdefghij now",
        ["open", "  http://localhost:8080/?token=abcdefghij", "  now"],
    ),
    "a command": (
        "hint: do it: git commit --message 'a message'",
        ["hint: do it:", "  git commit --message 'a message'"],
    ),
    "a different one": (
        "or run `pkgupdate update --all @latest` soon",
        ["or run", "  `pkgupdate update --all @latest`", "  soon"],
    ),
}


@pytest.mark.parametrize("name", WRAPPED)
def test_long_lines_wrap_at_safe_points(name: str) -> None:
    line, wanted = WRAPPED[name]
    assert [part.plain for part in Page(28).wrap(Text(line), 2, COPIED)] == wanted


COMMANDS = [
    "  hint: to protect it in advance: {}",
    "  hint: {}",
    "  hint: run: {}, then try again",
    "        {}",
    "  hint: mend it, or {}; that may take a while",
]


@pytest.mark.parametrize("line", COMMANDS)
def test_commands_are_never_wrapped(line: str) -> None:
    command = "pkgupdate protect Service/web 'spec.ports[port=443,protocol=TCP] a; b, c' x"
    for width in range(1, 130):
        shown = Page(width).wrap_colored_line(line.format(command))
        assert command in shown
        assert " ".join(shown.split()) == " ".join(line.format(command).split())


def test_a_comment_that_all_lines_have_is_not_repeated() -> None:
    lines: list[MaybeValue] = [f"image: web:{i} # kpt-set: web:${{tag}}" for i in range(3)]
    shown = [f"image: web:{i} …" for i in range(3)]
    assert without_common_comment(lines) == shown
    assert without_common_comment([*lines[:2], MISSING]) == [*shown[:2], MISSING]
    rest: list[list[MaybeValue]] = [
        ["a # x", "b # y"],
        ["a # x", "b"],
        ["a # x", 3],
        ["a # x", MISSING],
    ]
    assert [without_common_comment(others) for others in rest] == rest


def test_resources_with_one_name_are_distinguished_by_namespace() -> None:
    found = [
        decision(
            Kind.COLLISION,
            Rule.EDIT_EDIT,
            f"items[kind=Role,namespace={name},name=web].rules",
            **values(name, 1, 2, 1),
            resource="RoleList",
        )
        for name in ("blue", "green")
    ]
    made = report(*found)
    for text in (render_text(made), render_markdown(made)):
        assert text.index("Role blue/web") < text.index("Role green/web")


MESSAGES = [
    (
        decision(
            Kind.COLLISION,
            Rule.DELETE_EDIT,
            subject=Subject.RESOURCE,
            file="extra.yaml",
            resource="ConfigMap/extra",
            **values("1", MISSING, "2", "2"),
        ),
        "extra.yaml ConfigMap/extra: deleted upstream, changed locally; local wins",
    ),
    (COLLISION, f"web.yaml {WEB} spec.replicas: changed on both sides; upstream wins"),
    (
        APPLIED,
        f"web.yaml {WEB} spec.template.spec.containers[name=web].image: nginx:1.25 → nginx:1.27",
    ),
    (
        decision(
            Kind.COLLISION,
            Rule.DELETE_EDIT,
            "pipeline.mutators[image=example.com/set-namespace]",
            file="Kptfile",
            resource="kpt.dev/Kptfile/shop",
            function="set-namespace",
            **values({"a": 1}, MISSING, {"a": 2}, {"a": 2}),
        ),
        "Kptfile pipeline.mutators set-namespace: deleted upstream, changed locally; local wins",
    ),
    (
        decision(
            Kind.KEPT,
            Rule.LOCAL_ONLY,
            "pipeline.mutators[name=setters].configMap.tag",
            file="sub/Kptfile",
            resource="kpt.dev/Kptfile/sub",
            function="setters",
            **values("1", "1", "2", "2"),
        ),
        'sub/Kptfile pipeline.mutators setters.configMap.tag: local "2" kept',
    ),
    (
        decision(
            Kind.COLLISION,
            Rule.EXCLUSIVE,
            "pipeline.mutators[name=apply-setters]",
            file="Kptfile",
            function="apply-setters",
            note="configMap vs configPath",
            **values(
                {"configPath": "a"},
                {"configMap": {"a": "1"}},
                {"configPath": "b"},
                {"configMap": {"a": "1"}},
            ),
        ),
        "Kptfile pipeline.mutators apply-setters: configMap vs configPath: "
        "changed on both sides; upstream wins",
    ),
    (
        decision(
            Kind.COLLISION,
            Rule.BINARY,
            subject=Subject.FILE,
            file="logo.png",
            resource="",
            **values("x", "y", "z", "z"),
        ),
        "logo.png: changed on both sides; local wins",
    ),
    (
        decision(Kind.WITHHELD, Rule.PROTECTED, "spec.replicas", **values(1, MISSING, 2, 2)),
        f"web.yaml {WEB} spec.replicas: upstream's deletion withheld, local 2 kept",
    ),
    (
        decision(
            Kind.WITHHELD,
            Rule.PROTECTED,
            subject=Subject.RESOURCE,
            **values("x", MISSING, "y", "y"),
        ),
        f"web.yaml {WEB}: upstream's deletion withheld, local state kept",
    ),
    (
        decision(
            Kind.WITHHELD,
            Rule.PROTECTED,
            "data.x",
            **values("a=1\nb=1\nc=1\n", "n=0\na=2\nb=1\n", "a=9\nb=1\n", "a=9\nb=1\n"),
        ),
        f"web.yaml {WEB} data.x: upstream's new n=0, a=1 → a=2, deletion of c=1 withheld",
    ),
    (
        decision(Kind.WITHHELD, Rule.PROTECTED, "spec.replicas", **values(1, 2, 1, 1)),
        f"web.yaml {WEB} spec.replicas: upstream's 2 withheld, local 1 kept",
    ),
    (
        decision(
            Kind.APPLIED,
            Rule.MOVED,
            subject=Subject.RESOURCE,
            new_path="a/b.yaml",
            **values("x", "x", "x", "x"),
        ),
        f"web.yaml {WEB}: changed upstream; now in a/b.yaml",
    ),
]


@pytest.mark.parametrize(
    ("made", "expected"), MESSAGES, ids=lambda v: v if isinstance(v, str) else ""
)
def test_message_begins_with_the_location(made: Decision, expected: str) -> None:
    assert Item.from_decision(made).message == expected


def test_text_shows_collisions_as_blocks_with_the_winner_marked() -> None:
    text = render_text(report(COLLISION, APPLIED, packages=[PACKAGE], next_steps=["git diff"]))
    assert "Update shop v1 → v2 (aaaaaaa → bbbbbbb, resource-merge)" in text
    assert "  Deployment web replicas  web.yaml\n" in text
    assert "Applied (1)\n  Deployment web  ~ image nginx:1.25 → nginx:1.27\n" in text
    assert "    original  3\n  > upstream  4\n    local     5\n" in text
    assert text.endswith("next: git diff\n")


def test_text_says_that_there_is_nothing_to_do() -> None:
    assert "Nothing to do" in render_text(report(packages=[PACKAGE]))


@pytest.mark.integration
def test_json_follows_its_published_schema() -> None:
    schema = json.loads((files("pkgupdate.report.schemas") / "UpdateReport.json").read_text())
    jsonschema.Draft202012Validator.check_schema(schema)
    change = FileChange("web.yaml", None, FileState.whole(FileKind.FILE, b"a: 1\n"))
    made = report(
        *(d for d, _ in MESSAGES),
        SECRET,
        packages=[PACKAGE],
        changes=[change],
        notes=[NamedNote(Note.STORED, "n")],
    )
    data = json.loads(render_json(made, output="x"))
    jsonschema.validate(data, schema, cls=jsonschema.Draft202012Validator)
    deleted = data["decisions"][0]
    assert deleted["upstream"] is None
    assert deleted["absent"] == ["upstream"]
    assert data["summary"]["collision"] == 6


def test_schema_names_every_kind_and_subject() -> None:
    schema = json.loads((files("pkgupdate.report.schemas") / "UpdateReport.json").read_text())
    properties = schema["$defs"]["decision"]["properties"]
    assert properties["kind"]["enum"] == [kind.value for kind in Kind]
    assert properties["subject"]["enum"] == [subject.value for subject in Subject]


def test_markdown_lists_collisions_first_and_counts_kept_changes() -> None:
    kept = decision(
        Kind.KEPT, Rule.LOCAL_ONLY, "spec.paused", **values(MISSING, MISSING, True, True)
    )
    text = render_markdown(report(APPLIED, COLLISION, kept, packages=[PACKAGE]))
    assert text.index("your `5` becomes upstream's `4`") < text.index("1 edit of yours is kept")
    assert "| `3` | **`4`** | `5` |" in text
    assert "kept: Deployment web `paused`." in text
    assert "paused true" not in text and "`true`" not in text


@pytest.mark.parametrize("render", [both_texts, render_json, render_markdown])
def test_control_characters_in_names_and_values_are_escaped(render) -> None:
    hostile = decision(
        Kind.COLLISION,
        Rule.EDIT_EDIT,
        file="a\x1b[2J\nb.yaml",
        **values("x\x1b]0;t\x07", "\u202eevil", "a\nb", "\u202eevil"),
    )
    text = render(report(hostile))
    assert not {c for c in text if not c.isprintable() and c not in "\n\u200b"}
    assert "a\\" in text


def file(text: str, kind: FileKind = FileKind.FILE) -> FileState:
    return FileState.whole(kind, text.encode())


def test_diff_reads_like_git_diff() -> None:
    changes = [
        FileChange("a.yaml", file("a: 1\nb: 2\n"), file("a: 1\nb: 3")),
        FileChange("gone.yaml", file("x: 1\n"), None),
        FileChange("link", None, file("a.yaml", FileKind.LINK)),
        FileChange("run.sh", file("x\n"), file("x\n", FileKind.EXEC)),
        FileChange(
            "logo", FileState.whole(FileKind.FILE, b"\0"), FileState.whole(FileKind.FILE, b"\1\0")
        ),
    ]
    assert render_diff(changes) == (
        "diff --git a/a.yaml b/a.yaml\n"
        "--- a/a.yaml\n+++ b/a.yaml\n@@ -1,2 +1,2 @@\n a: 1\n-b: 2\n+b: 3\n"
        "\\ No newline at end of file\n"
        "diff --git a/gone.yaml b/gone.yaml\ndeleted file mode 100644\n"
        "--- a/gone.yaml\n+++ /dev/null\n@@ -1 +0,0 @@\n-x: 1\n"
        "diff --git a/link b/link\nnew file mode 120000\n"
        "--- /dev/null\n+++ b/link\n@@ -0,0 +1 @@\n+a.yaml\n\\ No newline at end of file\n"
        "diff --git a/run.sh b/run.sh\nold mode 100644\nnew mode 100755\n"
        "diff --git a/logo b/logo\n"
        "index f76dd238ade08917e6712764a16a22005a50573d..35a038769b15c0935bb3cd038f5cc1de7579f128\n"
        "Binary files a/logo and b/logo differ\n"
    )


def test_lost_function_is_shown_in_full() -> None:
    function = {"image": "example.com/" + "x" * 100, "configMap": {"a": "1"}}
    lost = decision(
        Kind.COLLISION,
        Rule.PIPELINE_REPLACED,
        "pipeline.mutators[1]",
        file="Kptfile",
        function="x",
        **values(MISSING, MISSING, function, MISSING),
    )
    text = render_text(report(lost))
    assert f'    image: {function["image"]}\n    configMap:\n      a: "1"\n' in text


@pytest.mark.parametrize(
    ("texts", "shown"),
    [
        (
            ("a\nb\nc\n", "a\nB\nB\nc\n", "a\n\nb2\nc\n"),
            [
                "    original  b",
                "  > upstream  B",
                "              B",
                "    local     ",
                "              b2",
            ],
        ),
        (  # a line break that would not be seen
            ("b", "b\n", "b\nc"),
            ["    original  b", '  > upstream  "b\\n"', "    local     b", "              c"],
        ),
        (
            ('{"a": 1}', '{"a": 2}', '{"a": "it\'s"}'),
            [
                """    original  '{"a": 1}'""",
                """  > upstream  '{"a": 2}'""",
                r"""    local     "{\"a\": \"it's\"}" """.rstrip(),
            ],
        ),
    ],
)
def test_a_collision_of_texts_shows_their_lines(texts: tuple[str, ...], shown: list[str]) -> None:
    made = decision(Kind.COLLISION, Rule.TEXT, "data.x", **values(*texts, texts[1]))
    lines = [line.plain.rstrip() for line in block(made, Page())]
    assert lines[1:] == [line.rstrip() for line in shown]


def test_long_colliding_texts_show_the_differing_lines() -> None:
    lines = [f"line {n}" for n in range(20)]
    sides = {
        name: "\n".join([*lines, f"limit {value}", "end", ""])
        for value, name in enumerate(("original", "upstream", "local"), 1)
    }
    made = Decision(Kind.COLLISION, Rule.TEXT, file="a.yaml", path=("a",), **sides)  # type: ignore[arg-type]
    text = both_texts(make_report("merge", [made._replace(result=sides["upstream"])], []))
    assert all(f"limit {value}" in text for value in (1, 2, 3)) and "line 3" not in text


def test_package_collision_is_described_in_words() -> None:
    made = Decision(
        Kind.COLLISION, Rule.MOVED, Subject.PACKAGE, "here", "", (), "old", "there", "here", "here"
    )
    [line] = [line.plain for line in block(made, Page())]
    assert line == "  here: changed on both sides; local wins"


def test_numbers_and_keys_are_shown_as_they_are_written() -> None:
    value = Document("{y: 3.10, 0644: [0x1f, 1.5], ? {a: 1} : 1}").data
    assert to_plain(value, as_written=True) == {"y": "3.10", "0644": ["0x1f", 1.5], '{"a": 1}': 1}
    assert one_line(Document("{y: 3.10, 0644: x}").data) == '{"y": 3.10, "0644": "x"}'
    assert as_yaml(Document("a: [3.10, 'yes']").data) == 'a:\n- 3.10\n- "yes"\n'


@pytest.mark.parametrize(
    ("text", "lines"),
    [
        ("{{namespace}}", "{{namespace}}\n"),
        ("{{ .Values.x | quote }}", "{{.Values.x | quote}}\n"),
        ("{ns: {{x}}, to: [{{y}}]}", "ns: {{x}}\nto:\n- {{y}}\n"),
    ],
)
def test_templates_are_shown_as_they_are_written(text: str, lines: str) -> None:
    value = Document(text).data
    assert as_yaml(value) == lines
    assert one_line(value) == text.replace("{ .", "{.").replace(" }", "}")


def test_value_that_yaml_cannot_show_falls_back_to_json() -> None:
    assert as_yaml(Document("{? {a: 1} : 2}").data) == '{"{\\"a\\": 1}": 2}\n'


def test_lookalike_characters_are_distinguished() -> None:
    assert [one_line("caf\u00e9"), one_line("cafe\u0301")] == ["caf\u00e9", r"cafe\u0301"]


def test_differing_words_are_marked_in_all_three_values() -> None:
    made = Decision(
        Kind.COLLISION,
        Rule.WORDS,
        path=("motto",),
        original="serve the shop well",
        upstream="serve every shop well",
        local="serve the 店 shop badly",
        result="serve every shop well",
    )
    lines = [line.plain for line in block(made, Page())][1:]
    assert lines == [
        "    original  serve the shop well",
        "                    ^^^      ^^^^",
        "  > upstream  serve every shop well",
        "                    ^^^^^",
        "    local     serve the 店 shop badly",
        "                        ^^      ^^^^^",
    ]
    painted = Page(color=True)
    assert not any("^" in line.plain for line in block(made, painted))


def test_words_are_split_without_spaces() -> None:
    texts = [f"db:5432/shop?ssl={ssl}&pool={pool}" for ssl, pool in ((0, 5), (1, 5), (0, 9))]
    assert [
        [text[start:end] for start, end in spans]
        for text, spans in zip(texts, differing_words(*texts), strict=True)
    ] == [["ssl=0", "pool=5"], ["ssl=1"], ["pool=9"]]


def test_only_differing_words_are_marked_where_a_value_wraps() -> None:
    rest = "and the shop serves all that it has to whoever comes by"
    texts = [f"{first} {rest} {last}" for first, last in (("a", "x"), ("a", "y"), ("b", "x"))]
    original, upstream, local = texts
    made = Decision(
        Kind.COLLISION,
        Rule.WORDS,
        original=original,
        upstream=upstream,
        local=local,
        result=upstream,
    )
    lines = [line.plain.strip() for line in block(made, Page(50))]
    assert [line for line in lines if "^" in line] == ["^"] * 4


def test_long_query_marks_only_the_difference() -> None:
    """Who changed it stands behind the marks, whole."""
    sides = [f'rate(requests{{job="shop",namespace="web"}}[{n}m])' for n in (5, 6, 10)]
    made = Decision(
        Kind.COLLISION,
        Rule.WORDS,
        original=f"{sides[0]} == 0",
        upstream=f"{sides[1]} == 0",
        local=f"{sides[2]} == 0",
        result=f"{sides[1]} == 0",
        origin=Origin(ValueSource.LOCAL, "abc1234" * 6, subject="Size the shop"),
    )
    lines = [line.plain for line in block(made, Page(70))]
    marked = [line[mark.index("^") : len(mark)] for line, mark in pairwise(lines) if "^" in mark]
    assert marked == ["5m", "6m", "10m"]
    assert lines[-1].strip() == '(abc1234, "Size the shop")'


@pytest.mark.parametrize(
    ("texts", "shown"),
    [
        ([f"--listen=127.0.0.1:910{n}" for n in range(3)], [f"….1:910{n}" for n in range(3)]),
        (
            [f"{host}/team/with-a-name/web:{host}" for host in ("a.io", "b.io")],
            ["a.io/team/with-a-name/web:a.io", "b.io/team/with-a-name/web:b.io"],
        ),
    ],
)
def test_truncated_values_keep_their_differences(texts: list[str], shown: list[str]) -> None:
    assert cut_at_same_offsets(texts, [7] * len(texts)) == shown


def test_values_without_a_common_word_are_not_marked() -> None:
    made = Decision(
        Kind.COLLISION, Rule.EDIT_EDIT, original="a:1", upstream="a:2", local="b:1", result="a:2"
    )
    assert len(list(block(made, Page()))) == 4


def test_a_move_and_a_rename_have_lines_of_their_own() -> None:
    move = decision(Kind.APPLIED, Rule.MOVED, subject=Subject.RESOURCE, new_path="new/web.yaml")
    move = move._replace(original="web.yaml", upstream="new/web.yaml", local="web.yaml")
    rename = decision(
        Kind.APPLIED, Rule.UPSTREAM_ONLY, "metadata.name", **values("web", "app", "web", "app")
    )
    text = render_text(report(APPLIED, rename, move._replace(result="new/web.yaml")))
    assert "  ~ metadata.name web → app\n" in text
    assert "  ~ now in new/\n" in text
    assert "  Deployment web  ~ image nginx:1.25 → nginx:1.27\n" in text


def service(name: str, port: int) -> bytes:
    head = f"apiVersion: v1\nkind: Service\nmetadata:\n  name: {name}\n"
    return f"{head}spec:\n  ports:\n  - port: {port}\n".encode()


@pytest.mark.parametrize(
    ("before", "after", "lines"),
    [
        pytest.param(
            {"a.yaml": service("a", 1)},
            {"b.yaml": service("a", 2)},
            ["Service a  ~ ports 1/TCP port 1 → 2", "           ~ now in b.yaml"],
            id="moved-and-changed",
        ),
        pytest.param(
            {f"old/{name}.yaml": service(name, 1) for name in "abc"},
            {f"new/{name}.yaml": service(name, 1) for name in "abc"},
            ["3 × Service  ~ now in new/\n                 in a, b, c"],
            id="a-folder",
        ),
        pytest.param(
            {f"{name}.txt": name.encode() for name in "abc"},
            {f"docs/{name}.txt": name.encode() for name in "abc"},
            ["3 files  ~ now in docs/\n             in a.txt, b.txt, c.txt"],
            id="texts",
        ),
        pytest.param(
            {"a.yaml": service("a", 1)},
            {"a.yaml": service("a", 1) + b"---\n" + service("b", 1)},
            ["+ Service b"],
            id="beside-a-different-one",
        ),
    ],
)
def test_move_is_not_reported_as_deletion_and_addition(
    before: dict[str, bytes], after: dict[str, bytes], lines: list[str]
) -> None:
    merge = merge_package(before, after, before)
    text = render_text(make_report("merge", merge.decisions, merge.changes))
    number = len(merge.decisions)
    assert text.split("\n\n")[0] == "\n  ".join([f"Applied ({number})", *lines])


@pytest.mark.parametrize(
    "text",
    ["users:\n- name: topsecret\n  key: {}\n", '{{"users": [{{"name": "topsecret", "key": {}}}]}}'],
)
def test_collision_inside_a_secret_string_shows_keys_but_no_values(text: str) -> None:
    def version(key: int) -> dict[str, bytes]:
        data = {"stringData": {"a": text.format(key)}}
        secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "s"}, **data}
        return {"a.yaml": yaml.safe_dump(secret).encode()}

    merge = merge_package(version(1), version(2), version(3))
    assert any(
        decision.note == "within the value, 1 collided at users" for decision in merge.decisions
    )
    report = make_report("merge", merge.decisions, merge.changes)
    for shown in (
        render_text(report, verbose=True),
        both_texts(report),
        render_markdown(report),
        render_json(report),
    ):
        assert "topsecret" not in shown


@pytest.mark.parametrize(("release", "name"), [("v1.2.0", "v1.2.0"), ("", "0123456")])
def test_a_step_of_a_walk_is_named_by_its_tag_or_else_its_commit(release, name):
    step = StepLine("applied", "0123456789", "", "", "", "", "", 1, Counter(), release=release)
    assert step.name == name
