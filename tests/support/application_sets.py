"""An ApplicationSet gives the verdict of the Applications that it generates."""

import json
from pathlib import Path

from tests.support.deployers import resource

DEPLOYER = Path("prod/app.yaml")
_API = "argoproj.io/v1alpha1"
_HEAD = resource(_API, "Application", None).removesuffix("null\n")


def equal_sets(application):
    """Yield a `list` and a Git `directories` set that generate an Application from `argo`."""
    spec = json.loads(application.removeprefix(_HEAD))
    path, spec["source"]["path"] = spec["source"]["path"], "{{path}}"
    template = {"metadata": {"name": "app"}, "spec": spec}
    entries = [{"path": path}]
    for generator in ({"list": {"elements": entries}}, {"git": {"directories": entries}}):
        yield resource(_API, "ApplicationSet", {"generators": [generator], "template": template})


def check_sets_agree(expected, make_report):
    """If the working directory has an Application from `argo`, put each equal set in its place."""
    application = DEPLOYER.read_text() if DEPLOYER.is_file() else ""
    may_be_patched = DEPLOYER.with_name("kustomization.yaml").exists()
    if not application.startswith(_HEAD) or may_be_patched:
        return
    for application_set in equal_sets(application):
        DEPLOYER.write_text(application_set)
        report = make_report()
        for key in ("verdict", "warnings", "builds"):
            assert report[key] == expected[key], (application_set, report[key], expected[key])
    DEPLOYER.write_text(application)
