"""Each way in which one commit can change a value, and the origin that it gets."""

import pytest

from pkgupdate.package.tree import blob_id
from pkgupdate.provenance.lookup import Provenance
from pkgupdate.provenance.steps import Blob, CommitStep
from pkgupdate.provenance.trace import Tracer
from pkgupdate.provenance.trace_state import Trace
from pkgupdate.upstream.commits import Commit
from tests.package.support import resource, tree

SETTERS = "pipeline: {mutators: [{image: 'apply-setters:v0.2', configMap: {a: '%s'}}]}\n"


def web(a, b="b1", more=""):
    return {"web.yaml": resource("web", f"data:\n  a: {a}\n  b: {b}\n{more}")}


def lock(version, more=""):
    git = f"{{repo: r, directory: /, ref: {version}, commit: {version}}}"
    return {
        "Kptfile": f"apiVersion: kpt.dev/v1\nkind: Kptfile\nupstreamLock: {{git: {git}}}\n{more}"
    }


def traced(releases, *commits, message="Edit"):
    """Trace the fetch of v1, and then some commits, each given as the files that it writes."""
    blobs, steps = {}, []
    for number, files in enumerate([releases["v1"] | lock("v1"), *commits]):
        contents = {path: text and text.encode() for path, text in files.items()}
        blobs |= {blob_id(content): content for content in contents.values() if content}
        changes = {path: content and Blob(blob_id(content)) for path, content in contents.items()}
        steps.append(CommitStep(Commit(str(number), "Ann", "", "", message, ""), changes))

    def fetched(locks):
        return {section: tree(releases[section.commit]) for section in locks}

    tracer = Tracer(Trace(), lambda oids: [blobs[oid] for oid in oids], fetched)
    tracer.apply_commits(steps)
    return tracer


def origins(tracer, file="web.yaml"):
    lines = Provenance(tracer).blame_lines(lambda _, name: name == file)
    return {line.path[-1:]: f"{line.origin.source} {line.origin.commit}" for line in lines}


@pytest.mark.parametrize(
    ("release", "committed", "of_a", "of_b"),
    [
        (web("a2"), web("a2"), "upstream 1", "upstream 0"),
        (web("a1"), web("a2"), "local 1", "upstream 0"),
        (web("a2"), web("a2", "b2"), "upstream 1", "local 1"),
        (web("a2"), web("a1", "b2"), "upstream 0", "local 1"),
        (web("a2", more="  c: c\n"), web("a2"), "upstream 1", "upstream 0"),
        (web("a2", more="  c: c\n"), web("a2", "b2", "  c: c\n"), "upstream 1", "local 1"),
    ],
)
def test_an_update_is_the_origin_only_of_upstreams_changes(release, committed, of_a, of_b):
    found = origins(traced({"v1": web("a1"), "v2": release}, committed | lock("v2")))
    assert (found["a",], found["b",]) == (of_a, of_b)


@pytest.mark.parametrize(("message", "source"), [("Edit", "local"), ("kpt fn render", "derived")])
def test_a_message_can_say_that_a_function_wrote_it(message, source):
    assert origins(traced({"v1": web("a1")}, web("a2"), message=message))["a",] == f"{source} 1"


def test_a_setter_is_the_origin_of_its_field():
    release, edited = (web(f"{value} # kpt-set: ${{a}}") for value in ("a1", "a2"))
    tracer = traced({"v1": release}, edited | lock("v1", SETTERS % "a2"))
    assert origins(tracer)["a",] == "derived 1"


@pytest.mark.parametrize(
    ("commit", "file", "origin"),
    [
        ({"NOTES": None, "README": "one"}, "README", "upstream 0"),
        ({"NOTES": "two"} | lock("v2"), "NOTES", "upstream 1"),
        ({"NOTES": "ours"} | lock("v2"), "NOTES", "local 1"),
    ],
)
def test_a_text_file_has_one_origin(commit, file, origin):
    tracer = traced({"v1": {"NOTES": "one"}, "v2": {"NOTES": "two"}}, commit)
    assert list(origins(tracer, file).values()) == [origin]


@pytest.mark.parametrize(("release", "source"), [({}, "upstream"), (web("a1"), "local")])
def test_a_deletion_has_an_origin(release, source):
    trace = traced({"v1": web("a1"), "v2": release}, {"web.yaml": None} | lock("v2")).trace
    assert [trace.origins[index].source for index in trace.gone.values()] == [source]


def test_values_keep_their_origin_if_the_package_is_detached():
    assert origins(traced({"v1": web("a1")}, {"Kptfile": None}))["a",] == "upstream 0"


@pytest.mark.parametrize(("release", "source"), [("[a2", "upstream"), ("a2", "local")])
def test_an_invalid_document_is_compared_as_a_text(release, source):
    releases = {"v1": web("a1"), "v2": web(release)}
    trace = traced(releases, web("a1", "b2"), web("[a2") | lock("v2")).trace
    (mark,) = trace.files["web.yaml"].marks
    assert trace.origins[mark].source == source


@pytest.mark.parametrize("text", ["# Nothing.\n", "# kpt-set: ${a}\n"])
def test_a_file_that_keeps_only_a_comment_has_no_values(text):
    tracer = traced({"v1": web("a1")}, {"web.yaml": text})
    assert ("a",) not in origins(tracer)
