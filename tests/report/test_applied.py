"""The summary of applied changes: order, grouping and limits."""

import re
from collections.abc import Callable
from dataclasses import replace

import pytest

from pkgupdate.document.values import MISSING
from pkgupdate.merge.decisions import Decision, Kind, Subject
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import FileKind, FileState, MemoryTree
from pkgupdate.report.markdown import render_markdown
from pkgupdate.report.net_effect import net_effect_of_steps
from pkgupdate.report.report import Report, make_report
from pkgupdate.report.text import render_text
from tests.package.support import merge
from tests.support.applied_changes import decision, filler, one_line, updated
from tests.support.reports import both_texts

CONTAINER = "spec.template.spec.containers[name={}]"


LIST = "apiVersion: v1\nkind: ConfigMapList\nitems:\n"


def board(name: str, unit: str, lines: int) -> str:
    text = "".join(f'      "panel {n}": "{unit}",\n' for n in range(lines))
    return (
        "- apiVersion: v1\n  kind: ConfigMap\n"
        f"  metadata:\n    name: board-{name}\n"
        f"  data:\n    {name}.json: |-\n      {{\n{text}      }}\n"
    )


@pytest.mark.integration
def test_changed_dashboards_in_a_long_list_are_named() -> None:
    head = LIST
    old = head + board("a", "s", 20_000) + board("old", "s", 3)
    new = head + board("a", "m", 20_000) + board("new", "s", 3)
    assert len(old) > 400_000
    assert re.findall("(?m)^  (.*)", render_text(updated(old, new))) == [
        "- ConfigMap board-old",
        "+ ConfigMap board-new",
        "ConfigMap board-a  ~ data[a.json] +20000 -20000 lines",
    ]


def test_chart_template_changes_are_reported_by_line() -> None:
    """They are no YAML, so that no field tells what changed; that is more than their layout."""
    text = "kind: {{ .Kind }}\n{{- if .On }}\na: 1\n{{- end }}\n"
    files = {
        "edited.yaml": (f"{text}---\n{text}", f"{text}b: 2\n---\n{text}c: 3\n"),
        "new.yaml": (None, f"{text}---\n{text}"),
    }
    before, after = (
        MemoryTree(
            {
                f"templates/{name}": FileState.whole(FileKind.FILE, texts[side].encode())
                for name, texts in files.items()
                if texts[side] is not None
            }
        )
        for side in (0, 1)
    )
    merged = merge_trees(Sides(before, after, before), policy=Policy())
    text = render_text(make_report("update", merged.decisions, merged.changes))
    assert re.search(r"\n  templates/edited.yaml +~ \+2 -0 lines\n", text)
    assert re.search(r"\n  \+ templates/new.yaml\n", text)


def test_resources_with_a_change_in_common_are_named() -> None:
    names = [("ClusterRole", "a"), ("ClusterRole", "b"), ("Role", "a")]
    found = [decision("spec.scope", "x", MISSING, f"v1/{kind}/{name}") for kind, name in names]
    text = one_line(render_text(make_report("update", found, [])))
    assert "3 resources - scope x in ClusterRole a, ClusterRole b, Role a " in text


def test_fields_are_reported_in_a_moved_file_with_empty_documents() -> None:
    """As Helm renders them."""
    job = "apiVersion: batch/v1\nkind: Job\nmetadata:\n  name: {}\nspec:\n  parallelism: {}\n"
    old = "---\n".join(job.format(name, 1) for name in "ab")
    new = "---\n".join([job.format("a", 2), "# Source: b\n", job.format("b", 1)])
    sides = (
        MemoryTree({file: FileState.whole(FileKind.FILE, text.encode())})
        for file, text in (("old/a.yaml", old), ("new/a.yaml", new), ("old/a.yaml", old))
    )
    merged = merge_trees(Sides(*sides), policy=Policy())
    text = one_line(render_text(make_report("update", merged.decisions, merged.changes)))
    assert "Job a ~ now in new/ ~ parallelism 1 → 2" in text


@pytest.mark.parametrize("document", ["# Source: b\n", "a: 1\n"])
def test_unnamed_document_is_not_reported_as_a_file(document: str) -> None:
    job = "kind: Job\napiVersion: batch/v1\nmetadata:\n  name: a\n"
    texts = job, f"{job}---\n{document}"
    assert "Applied (1) a.yaml + a document of the file" in one_line(render_text(updated(*texts)))
    gone = one_line(render_text(updated(*reversed(texts))))
    assert "Applied (1) a.yaml - a document of the file 1 file changed" in gone


def test_new_images_are_listed_for_mirroring() -> None:
    old, new, own = (
        f"apiVersion: v1\nkind: Pod\nmetadata: {{name: a}}\nspec:\n  image: {image}\n"
        for image in ("a.io/web:1", "a.io/web:2", "corp.io/web:1")
    )
    trees = (
        MemoryTree({"a.yaml": FileState.whole(FileKind.FILE, text.encode())})
        for text in (old, new, own)
    )
    merged = merge_trees(Sides(*trees), policy=Policy())
    text = render_text(make_report("update", merged.decisions, merged.changes))
    assert "note: make sure that your registry has corp.io/web:2\n" in text


def test_permissions_are_grouped_only_with_the_same_verbs() -> None:
    verbs = {"reader": ["get"], "viewer": ["get"], "watcher": ["get"], "admin": ["get", "delete"]}
    found = [
        decision("rules[+1]", MISSING, {"verbs": can}, f"rbac/ClusterRole/{name}")._replace(
            names=("pods",)
        )
        for name, can in verbs.items()
    ]
    others = [decision(f"spec.f{n}", "1", "2", f"v1/Kind{n}/o{n}") for n in range(70)]
    text = one_line(render_text(make_report("update", found + others, [])))
    assert "3 × ClusterRole + rules pods {verbs: [get]} in reader, viewer, watcher " in text
    assert "ClusterRole admin + rules pods {verbs: [get, delete]} " in text


def test_new_version_is_not_truncated_in_a_narrow_terminal() -> None:
    others = [
        decision(f"spec.f{n}", "x", MISSING, f"v1/Other{n}/name-{n * 'x'}") for n in range(1, 70)
    ]
    name = "a-chart-with-a-name-that-fills-the-line"
    version = decision("spec.version", "4.22.3", "4.26.6", f"v1/Chart/{name}")
    text = render_text(make_report("update", [*others, version], []), width=60)
    assert f"Chart {name} ~ version 4.22.3 → 4.26.6 " in one_line(text)


def whole(resource: str, old: object, new: object, note: str = "") -> Decision:
    return decision("", old, new, resource)._replace(subject=Subject.RESOURCE, note=note)


@pytest.mark.integration
@pytest.mark.parametrize("number", [1, 20, 500])
@pytest.mark.parametrize("form", [render_text, render_markdown])
def test_changes_are_ordered_by_importance(form: Callable[..., str], number: int) -> None:
    found = [
        *filler(number),
        decision("rules[+1]", MISSING, {"verbs": ["delete"]}, "rbac/Role/admin"),
        decision(f"{CONTAINER.format('web')}.image", "web:1", "web:2", "apps/Deployment/web"),
        whole("v1/Service/new", MISSING, {}),
        whole("v1/Service/old", {}, MISSING),
    ]
    text = form(make_report("update", found, []))
    text = text[text.index("Applied") :]
    names = ["Service old", "Service new", "web:2", "Role admin", "Other o0"]
    assert sorted(names, key=text.index) == names
    assert ("Permissions (1)" in text) == (number > 1)
    assert not re.search(r"  [-+~] .*  [-+~] ", text)


@pytest.mark.integration
def test_long_report_keeps_runtime_settings_and_removed_fields() -> None:
    def crd(name, *fields):
        properties = "".join(f"          {field}:\n            type: string\n" for field in fields)
        return (
            "---\napiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\n"
            f"metadata:\n  name: {name}.example.com\nspec:\n  versions:\n  - name: v1\n"
            f"    schema:\n      openAPIV3Schema:\n        properties:\n{properties}"
        )

    crds = updated(
        crd("shops", "a", "proxy") + crd("carts", "a"),
        crd("shops", "a") + crd("carts", "a", "size"),
    )
    found = [
        *filler(300),
        decision(f"{CONTAINER.format('a')}.args[0]", "--port=1", "--port=2", "apps/Deployment/a"),
        decision("spec.probe", "x", MISSING, "v1/Pod/b"),
    ]
    report = make_report("update", found, [])
    text = both_texts(replace(report, items=(*report.items, *crds.items)))
    assert "removed: proxy" in text and "--port=2" in text and "- probe x" in text
    assert "1 new field: size" not in text
    assert "Remaining changes (261): -v lists them" in text


def test_routine_changes_are_counted_only_in_a_long_report() -> None:
    labels = [decision("metadata.labels.chart", "x", f"y{n}", f"v1/Job/j{n}") for n in range(50)]
    assert "x → y29" in render_text(make_report("update", labels[:30], []))
    report = make_report("update", labels, [])
    assert "    50 × Job  50 changes: labels\n" in render_text(report)
    assert "~ label chart x → y49" in render_text(report, verbose=True)


def test_one_resource_cannot_crowd_out_the_others() -> None:
    added = [decision(f"spec.new{n}", MISSING, "x", "v1/Web/a") for n in range(100)]
    edited = decision("spec.interval", "180s", "120s", "v1/Web/a")
    other = decision("spec.extra", MISSING, "z", "v1/Web/b")
    text = render_text(make_report("update", [*added, edited, other], []))
    assert "interval 180s → 120s" in text and "+ extra z" in text
    assert "Web a  91 changes: " in text


def test_files_with_equal_line_counts_are_not_grouped() -> None:
    old, new = ({f"{n}.tpl": text for n in range(4)} for text in ("a\n", "a\nb\n"))
    merged = merge(old, new, old)
    report = make_report("update", merged.decisions, merged.changes)
    assert render_text(report).count(".tpl  ~ +1 -0 lines") == 4


@pytest.mark.integration
def test_markdown_lists_fewer_changes_to_fit_a_pull_request() -> None:
    images = [
        decision("spec.image", "a:1", f"a:2.{n}", f"v1/Pod/{'p' * 200}{n}") for n in range(900)
    ]
    text = render_markdown(make_report("update", images, []))
    assert len(text) < 30_000
    assert f"… and {900 - text.count('**Pod ')} more" in text


def test_many_withheld_changes_of_one_resource_are_cut_but_not_hidden() -> None:
    found = [decision(f"spec.f{n}", 1, 2, "v1/A/a")._replace(kind=Kind.WITHHELD) for n in range(35)]
    text = render_text(make_report("update", found, []))
    assert "f29: " in text and "… and 5 more" in text


@pytest.mark.parametrize("body", ["{{- if .On }}\nb: 1\n{{- end }}", "b: {{ .A }}:{{ .B }}"])
def test_template_that_both_sides_edited_is_called_a_template(body: str) -> None:
    text = f"a: %d\n{body}\nc: %d\n"
    sides = (MemoryTree({"a.yaml": (text % n).encode()}) for n in ((1, 1), (2, 1), (1, 2)))
    merged = merge_trees(Sides(*sides), policy=Policy())
    report = render_text(make_report("update", merged.decisions, merged.changes))
    assert "a.yaml  ~ +1 -1 lines; it is a template\n" in report


def test_walk_has_the_counts_of_a_single_update() -> None:
    def version(text: str, local: int = 0, **jobs: int) -> MemoryTree:
        job = "apiVersion: v1\nkind: {0}\nmetadata: {{name: {0}}}\n{0}: {1}\nlocal: {2}\n"
        files = {f"{k}.yaml": job.format(k, n, local * (k == "Stays")) for k, n in jobs.items()}
        return MemoryTree({k: v.encode() for k, v in {**files, "README": text}.items()})

    releases = [
        {"Stays": 1, "Removed": 1},
        {"Stays": 2, "Removed": 2, "Added": 1, "Temporary": 1},
        {"Stays": 3, "Added": 2},
    ]

    def update(old: int, new: int) -> Report:
        sides = (version(f"{n}\n", own, **releases[n]) for n, own in ((old, 0), (new, 0), (old, 1)))
        merged = merge_trees(Sides(*sides), policy=Policy())
        return make_report("update", merged.decisions, merged.changes)

    walked = Report("update", items=net_effect_of_steps(update(0, 1).items + update(1, 2).items))
    assert walked.counts == update(0, 2).counts == {Kind.APPLIED: 4, Kind.KEPT: 1}
