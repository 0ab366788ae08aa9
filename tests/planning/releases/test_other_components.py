"""In a copy of selected files, a mark for a component that it leaves out is only a mention."""

import pytest

from pkgupdate.planning.releases.other_components import Components
from pkgupdate.releases.documents import FoundNotes, NotesDocument
from pkgupdate.releases.finder import find_excerpts
from pkgupdate.releases.notes_step import notes_step
from pkgupdate.releases.ranked_items import ranked_items

TRACKED = ["/manifests/nodeExporter-daemonset.yaml"]
UNTRACKED = {
    "/manifests/grafana-deployment.yaml": "name: grafana",
    "/manifests/kubeStateMetrics-service.yaml": "name: kube-state-metrics",
    "/manifests/nodeExporter-networkPolicy.yaml": "name: node-exporter",
    "/manifests/10_pager.yaml": "name: main\n  labels:\n    app.kubernetes.io/name: pager",
    "/manifests/collector.yaml": "name: collector",
    "/manifests/rbac.yaml": "name: reader",
    "/manifests/custom-metrics.yaml": "name: custom-metrics",
}
COPY = b"""\
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: host-metrics
spec:
  template:
    spec:
      containers:
      - name: main
        image: example.org/rbac-proxy:1.0.0
        args: [--send-to=collector.example.svc, --log-level=info]
"""


def read(paths):
    return [f"apiVersion: v1\nkind: Service\nmetadata:\n  {UNTRACKED[path]}\n" for path in paths]


def warnings_and_mentions(entry: str) -> tuple[int, int]:
    document = NotesDocument("CHANGELOG.md", None, f"## v1.0.1\n\n- [CHANGE] {entry}\n")
    found = [FoundNotes(find_excerpts([document], notes_step("v1.0.0", "v1.0.1")))]
    files = [("daemonset.yaml", COPY)]
    is_about_others = Components(TRACKED, UNTRACKED, files, read).is_about_others
    warnings, mentions = ranked_items(found, files, files, is_about_others=is_about_others)
    return len(warnings), len(mentions)


@pytest.mark.parametrize(
    "entry",
    [
        "Give Grafana more memory",
        "Give kube-state-metrics more memory",
        "Kube State Metrics listens on port 81",
        "The pager listens on port 81",
    ],
)
def test_a_mark_for_an_untracked_file_is_a_mention(entry):
    assert warnings_and_mentions(entry) == (0, 1)


@pytest.mark.parametrize(
    "entry",
    [
        pytest.param("Run all components as a group", id="no file"),
        pytest.param("Custom labels are no longer read", id="a file's first word by chance"),
        pytest.param("Grant RBAC access to leases", id="a file that is no component"),
        pytest.param("Give Grafanalib more memory", id="a longer word"),
        pytest.param("Move it, see [this](https://example.com/grafana)", id="only in a link"),
        pytest.param("Restrict node-exporter", id="the first word of a tracked file too"),
        pytest.param("Give Grafana and the node exporter more memory", id="a tracked file"),
        pytest.param("Grafana needs a label on all DaemonSets", id="a kind of the copy"),
        pytest.param("Grafana no longer reads host-metrics", id="a resource of the copy"),
        pytest.param("Grafana needs a newer rbac-proxy", id="an image of the copy"),
        pytest.param("Grafana ignores `--log-level=debug`", id="a flag of the copy"),
        pytest.param("The collector listens on port 81", id="the copy refers to it"),
        pytest.param("Grafana and the collector get a new port", id="it refers to one of two"),
        pytest.param("Grafana now requires Kubernetes 1.30 or later", id="a requirement"),
    ],
)
def test_a_mark_that_may_concern_the_copy_stays_a_warning(entry):
    assert warnings_and_mentions(entry) == (1, 0)
