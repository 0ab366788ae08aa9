"""Reports of small updates, and the visible parts of their pull request descriptions."""

from dataclasses import replace

from pkgupdate.bot.description import describe
from pkgupdate.planning.record import PackageRecord
from pkgupdate.report.report import make_report
from pkgupdate.report.short_text import render_short_text
from pkgupdate.report.text import render_text
from tests.package.support import merge

PACKAGE = PackageRecord(
    "",
    "web",
    "https://github.com/o/r",
    "/",
    "resource-merge",
    "v1.0.0",
    "a" * 40,
    "v2.0.0",
    "b" * 40,
)


def deployment(name="web", image="example.com/web:1.0", args="--a", port=80, checksum="1"):
    return (
        f"apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: {name}\n"
        f"  annotations: {{checksum/config: x{checksum}}}\nspec:\n  template:\n    spec:\n"
        f"      containers:\n      - name: main\n        image: {image}\n        args: [{args}]\n"
        f"        ports: [{{containerPort: {port}}}]\n"
    )


def role(*verbs):
    return (
        "apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata:\n  name: r\n"
        f"rules:\n- apiGroups: ['']\n  resources: [pods]\n  verbs: [{', '.join(verbs)}]\n"
    )


def report_of(old, new, local=None, package=PACKAGE, **facts):
    result = merge(old, new, local or old)
    facts = {"packages": [package], "directory": "clusters/prod/web", **facts}
    return make_report("update", result.decisions, result.changes, **facts)


def short_text(report, **options):
    """Return the default report, which only an update has."""
    update = replace(report, command="update", packages=report.packages or (PACKAGE,))
    return render_short_text(update, **options)


def both_texts(report, **options):
    """Return `--format details` and the default report. What must be absent is in neither."""
    return render_text(report, **options) + short_text(report, **options)


def unfolded(report):
    return describe([report]).partition("<details>")[0]


def actions(report):
    section = unfolded(report).partition("### Before you merge")[2].partition("###")[0]
    return [line for line in section.split("\n") if line.startswith("- ")]
