"""When a forked chart's version names its base."""

from pathlib import Path

import pytest

import pkgupdate
from tests.support.upstream_repo import Repo


def chart(version, name="relay", settings=0):
    values = "".join(f"setting{number}: {number}\n" for number in range(100 + settings))
    return {
        "relay/Chart.yaml": f"apiVersion: v2\nname: {name}\nversion: {version}\n",
        "relay/values.yaml": values,
    }


@pytest.mark.parametrize(
    ("own", "new_lines", "base"),
    [
        pytest.param(("1.4.0-acme.1",), 10, "relay-1.4.0", id="a suffix"),
        pytest.param(("1.4.0", "mail"), 10, "relay-1.4.0", id="a renamed chart"),
        pytest.param(("1.4.0",), 11, "relay-1.5.0", id="the release lacks too much"),
    ],
)
def test_the_version_counts_only_for_a_close_release(own, new_lines, base, tmp_path, processes):
    upstream = Repo(tmp_path / "up.git")
    upstream.commit(chart("1.4.0"), "relay-1.4.0")
    upstream.commit(chart("1.5.0", settings=new_lines), "relay-1.5.0")
    for name, text in chart(*own, settings=new_lines).items():
        Path(tmp_path, name).parent.mkdir(exist_ok=True)
        Path(tmp_path, name).write_text(text)
    adoption = pkgupdate.adopt(tmp_path / "relay", f"file://{upstream.path}/relay", dry_run=True)
    assert adoption.base.tag == base
