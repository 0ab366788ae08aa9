"""What `setup` stores in 0.6.0, as fixed text. Later releases must read it."""

from pathlib import Path

import pytest

from pkgupdate.errors import UsageError
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.kptfile.rewrite import set_tracking
from pkgupdate.onboarding.jobs import plan_jobs
from pkgupdate.onboarding.requirement import choose_requirement, refuse_outdated_jobs
from tests.support.adoption import resource
from tests.support.command_fixtures import fork, isolated_home, run  # noqa: F401
from tests.support.generated_copies import charts, crd, documents  # noqa: F401

CHECK = ".github/workflows/package-check.yml"
JOB = """\
# Written by pkgupdate setup (1:02047d54168e). You may edit it; setup then leaves it alone.
name: package check
jobs:
  check-packages:
    steps:
      - run: pip install --quiet "pkgupdate[rules] @ git+https://git.example.com/p.git@v0.6.0"
      - run: pkgupdate check
# End of pkgupdate setup.
"""


@pytest.mark.parametrize(
    ("text", "is_replaced"),
    [
        (JOB, True),
        (JOB.replace("\n", "\r\n"), True),
        (JOB.replace("package check", "edited"), False),
        (JOB.replace("(1:", "(2:"), False),
    ],
    ids=["as written", "CRLF", "edited", "later format"],
)
def test_a_marked_job_is_replaced_unless_edited_and_keeps_its_pin(tmp_path, text, is_replaced):
    (tmp_path / CHECK).parent.mkdir(parents=True)
    (tmp_path / CHECK).write_bytes(text.encode())
    requirement = choose_requirement(None, text)
    assert requirement == "pkgupdate[rules,locked] @ git+https://git.example.com/p.git@v0.6.0"
    assert (CHECK in plan_jobs(tmp_path, "github", requirement, []).texts) == is_replaced


@pytest.mark.slow
@pytest.mark.parametrize(
    ("annotation", "added"),
    [
        ('{"output": "all"}', {"b", "b.example.com"}),
        ('{"output": "templates"}', {"b"}),
        ('{"output": "crds"}', {"b.example.com"}),
    ],
)
def test_a_charts_stored_output_limits_what_an_update_adds(
    fork,  # noqa: F811
    charts,  # noqa: F811
    tmp_path,
    annotation,
    added,
):
    charts.publish("1.0.0", resource("a"))
    (tmp_path / "app/crds").mkdir()
    (tmp_path / "app/crds/b.yaml").write_text(crd("b"))
    charts.publish("1.1.0", resource("b"), name="b.yaml")
    fork.edit({"all.yaml": resource("a")})
    fork.ok("adopt", "p/all.yaml", "--chart", f"{charts.url}/app@1.0.0")
    kptfile = read_kptfile(Path("p/Kptfile").read_bytes())
    Path("p/Kptfile").write_bytes(set_tracking(kptfile, kptfile.tracking | {"helm": annotation}))
    fork.edit({})
    fork.ok("update", "p@1.1.0")
    assert {name for _, name in documents(fork.read("all.yaml"))} - {"a"} == added


def test_a_job_with_too_old_a_pin_is_named_and_can_be_raised(tmp_path):
    jobs = {CHECK: JOB}
    with pytest.raises(UsageError, match=f"{CHECK} installs .*v0.6.0"):
        refuse_outdated_jobs(choose_requirement(None, JOB), jobs)
    requirement = choose_requirement("git+https://git.example.com/p.git@v0.10.0", JOB)
    refuse_outdated_jobs(requirement, jobs)
    (tmp_path / CHECK).parent.mkdir(parents=True)
    (tmp_path / CHECK).write_text(JOB)
    text = plan_jobs(tmp_path, "github", requirement, ["kustomize"]).texts[CHECK]
    assert "v0.10.0" in text and "check --build" in text


def test_a_job_with_the_removed_script_is_named():
    jobs = {"own.yml": "run: python pkgupdate/tools/update_packages.py --branch=up\n"}
    with pytest.raises(UsageError, match=r"own\.yml runs tools/update_packages\.py"):
        refuse_outdated_jobs("pkgupdate @ git+https://git.example.com/p.git@v1.0.0", jobs)
