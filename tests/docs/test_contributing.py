"""The code in CONTRIBUTING.md works as written."""

import re
from pathlib import Path

from pkgupdate import merge_package
from pkgupdate.merge.warnings import HINTS
from pkgupdate.package.checks import lifecycle, registry

PAGE = Path(__file__).parents[2] / "CONTRIBUTING.md"


def test_example_check_produces_its_warning(monkeypatch):
    section = PAGE.read_text().partition("### Add a check")[2].partition("\n### ")[0]
    function, row = re.findall(r"(?s)```text\n(.*?)```", section)
    names = dict(vars(lifecycle))
    exec(function, names)
    monkeypatch.setattr(lifecycle, "removed_quotas", names["removed_quotas"], raising=False)
    [(check, probes)] = eval(f"{{{row}}}", dict(vars(registry))).items()
    monkeypatch.setitem(registry.CHECKS, check, probes)
    monkeypatch.setitem(HINTS, check, "Keep the quota.")

    original = {"quota.yaml": b"apiVersion: v1\nkind: ResourceQuota\nmetadata:\n  name: a\n"}
    assert [warning.check for warning in merge_package(original, {}, original).warnings] == [check]
