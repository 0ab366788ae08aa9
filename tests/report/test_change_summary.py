"""A terminal has one summary for small and large updates, and it never cuts what runs."""

from dataclasses import replace

import pytest

from pkgupdate.merge.decisions import Rule
from pkgupdate.report.report import make_report
from pkgupdate.secrets.masks import NO_MASKS
from tests.support.applied_changes import decision, one_line
from tests.support.forks import config_map
from tests.support.reports import deployment, report_of, role, short_text, unfolded

OLD, NEW = ({f"c{n}.yaml": config_map(f"c{n}", k=f"{v}{n}") for n in range(60)} for v in "ab")


def summary(old, new, **facts):
    return one_line(short_text(replace(report_of(old, new), **facts)))


def with_field(line):
    return {"w.yaml": f"{deployment()}        {line}\n"}


def annotated(key, value):
    return {"w.yaml": deployment().replace("checksum/config: x1", f"{key}: {value}")}


def test_a_small_update_counts_only_versions_and_checksums():
    assert "checksums in 1 resource" in summary(*(annotated("checksum/a", v) for v in "xy"))
    text = summary(*(annotated("description", value) for value in ("Old", "New")))
    assert "annotation description Old → New" in text
    assert "in brief" not in text


@pytest.mark.integration
@pytest.mark.parametrize(
    ("field", "word"),
    [
        ("livenessProbe: {exec: {command: [a]}, periodSeconds: 5, failureThreshold: 77}", "77"),
        (f"securityContext: {{seLinuxOptions: {{level: {'s' * 70}}}, runAsUser: 77}}", "77"),
        ("volumeMounts: [{name: data, mountPath: /data, readOnly: true}]", "readOnly"),
        (f"scrape: {{note: {'n' * 200}, tlsConfig: {{insecureSkipVerify: true}}}}", "SkipVerify"),
    ],
)
def test_a_large_update_shows_what_runs_without_taking_room(field, word):
    before = OLD | {"w.yaml": deployment()}
    text = summary(before, NEW | with_field(field))
    assert word in text and "in brief" in text
    assert text.count("ConfigMap") == summary(OLD, NEW).count("ConfigMap")


@pytest.mark.integration
def test_no_image_is_cut():
    old, new = (
        {f"{n}.yaml": deployment(f"w{n}", f"e.io/app-{n}x:{v}.{n % 9}") for n in range(60)}
        for v in "12"
    )
    text = summary(old, new)
    assert all(f"app-{n}x" in text for n in range(60))
    assert "in brief" not in text


def renamed_workload(**facts):
    old = {"a.yaml": deployment("door", "e.io/my-door:2.7")}
    job = deployment("gate", "e.io/my-door:3.4").replace("Deployment", "DaemonSet")
    return report_of(old, {"b.yaml": job}, **facts)


def test_the_image_of_a_renamed_workload_is_compared():
    assert "my-door 2.7 → 3.4" in short_text(renamed_workload())
    assert "`my-door` 2.7 → 3.4" in unfolded(renamed_workload())


def test_the_image_of_a_private_file_is_not_named():
    report = replace(renamed_workload(), masks=replace(NO_MASKS, files=frozenset({"b.yaml"})))
    assert "3.4" not in short_text(report) + unfolded(report)


@pytest.mark.integration
def test_a_new_privileged_container_is_called_so():
    agent = "      - {name: agent, image: 'a:1', securityContext: {privileged: true}}\n"
    plain, both = {"w.yaml": deployment()}, {"w.yaml": deployment() + agent}
    assert "(privileged)" in summary(plain | OLD, both | NEW)
    assert "w.yaml: + privileged container agent" in summary(OLD, OLD | both)


@pytest.mark.integration
def test_samples_come_last_and_documentation_is_counted():
    def version(value):
        return {"samples/s.yaml": config_map("sample", url=value), "README.md": f"{value}\n"}

    side_files = ("samples/s.yaml", "README.md")
    text = summary(OLD | version("x"), NEW | version("y"), side_files=side_files)
    assert "Samples ConfigMap sample: url" in text
    assert "documentation and tests in 1 file" in text and "README" not in text
    assert "sample: url x →" in summary(version("x"), version("y"), side_files=side_files)


@pytest.mark.parametrize("verbs", [("get", "list"), ("list", "get")])
def test_a_role_that_is_moved_and_reformatted_is_no_permission(verbs):
    reformatted = role(*verbs).replace("['']", '[""]')
    assert "Permissions" not in summary({"a.yaml": role("get", "list")}, {"b.yaml": reformatted})


def test_the_same_change_in_many_items_is_folded():
    def ports(protocol):
        items = ", ".join(f"{{port: {port}, appProtocol: {protocol}}}" for port in (1, 2, 3))
        head = "apiVersion: v1\nkind: Service\nmetadata: {name: s}\n"
        return {"s.yaml": f"{head}spec: {{ports: [{items}]}}\n"}

    assert "3 × ports.appProtocol http → grpc" in summary(ports("http"), ports("grpc"))


def test_a_flag_names_its_container_if_the_pod_has_several():
    def with_sidecar(flags):
        return {"w.yaml": f"{deployment()}      - {{name: proxy, image: p, args: [{flags}]}}\n"}

    assert "+ proxy --tls" in summary(with_sidecar("--v=1"), with_sidecar("--v=1, --tls"))


def test_changes_that_a_rule_made_are_not_called_upstreams():
    of_upstream = decision("spec.a", "1", "2", "Thing/a")
    of_rule = decision("spec.b", "1", "2", "Thing/a")._replace(rule=Rule.CUSTOMIZED)
    assert "Upstream's changes (1)" in short_text(make_report("update", [of_upstream], []))
    assert "Applied (2)" in short_text(make_report("update", [of_upstream, of_rule], []))


@pytest.mark.integration
@pytest.mark.parametrize(
    ("old", "new", "side_files"),
    [
        pytest.param(
            *(
                {f"w{n}.yaml": deployment(f"w{n}", checksum=f"{v}{n}") for n in range(30)}
                for v in "ab"
            ),
            (),
            id="checksums",
        ),
        pytest.param(
            *({f"tests/{p}": text for p, text in side.items()} for side in (OLD, NEW)),
            [f"tests/{p}" for p in OLD],
            id="tests",
        ),
    ],
)
def test_what_is_only_counted_leaves_an_update_small(old, new, side_files):
    described = annotated("description", "Old"), annotated("description", "New")
    text = summary(old | described[0], new | described[1], side_files=tuple(side_files))
    assert "annotation description Old → New" in text
