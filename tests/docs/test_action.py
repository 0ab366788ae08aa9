"""Run the steps of action.yml against a local bare repository instead of GitHub."""

import http.server
import json
import os
import shutil
import subprocess
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from pkgupdate.bot.description import BODY_LIMIT, shorten
from pkgupdate.bot.runner import job_url
from pkgupdate.planning.versions.version_range import range_to_constraint
from pkgupdate.upstream.versions import is_constraint, parse_constraint
from tests.docs.console_blocks import ROOT, UPSTREAM, make_sandbox
from tests.support.forks import POLICY

pytestmark = pytest.mark.slow

ACTION = yaml.safe_load((ROOT / "action.yml").read_text())
OLD, NEW = "shop/v1.0.0", "shop/v1.1.0"
PINNED = ["apps/cart", "shop"]
OWN = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: own\n"
GH = """\
#!/bin/sh
[ "$1" = label ] && exit
case "$2" in
  list) if grep -qsx "head: $4" "$GH_LOG"; then echo '[{"number": 7}]'; else echo '[]'; fi ;;
  create) { echo "head: $4"; echo "title: $6"; cat; echo "$9 ${10}"; } >>"$GH_LOG" ;;
  --method) { echo "edited: $(echo "$4" | tr -dc 0-9)"; } >>"$GH_LOG" ;;
esac
"""


class Job:
    """A checkout on a runner, and the repository that it came from."""

    def __init__(self, home: Path) -> None:
        self.folder, self.home = home / "config", home
        self.env = make_sandbox(home) | {
            "GITHUB_ACTION_PATH": str(ROOT),
            "GITHUB_STEP_SUMMARY": str(home / "summary"),
            "GITHUB_OUTPUT": str(home / "output"),
            "GH_LOG": str(home / "requests"),
        }
        gh = home / ".local" / "bin" / "gh"
        gh.write_text(GH)
        gh.chmod(0o755)
        (self.folder / "apps").mkdir()
        for folder, ref in (("apps/cart", OLD), ("shop", OLD), ("web", "main")):
            self.run("pkgupdate", "get", f"{UPSTREAM}/shop@{ref}", folder)
        (self.folder / "own").mkdir()
        (self.folder / "own" / "Kptfile").write_text(OWN)
        self.run("git", "add", "--all")
        self.run("git", "commit", "--quiet", "--message=Fetch")
        self.run("git", "clone", "--quiet", "--bare", ".", "../origin")
        self.run("git", "remote", "add", "origin", "../origin")

    def run(self, *command: str, check: bool = True, **env: str) -> str:
        done = subprocess.run(
            command, cwd=self.folder, env=self.env | env, capture_output=True, text=True
        )
        assert not (check and done.returncode), done.stdout + done.stderr
        return done.stdout

    def act(self, **inputs: str) -> list[str]:
        """Run the action's last step as GitHub does, and return its `updates` output."""
        (self.home / "output").unlink(missing_ok=True)
        given = {name: str(of.get("default", "")) for name, of in ACTION["inputs"].items()}
        given |= {name.replace("_", "-"): value for name, value in inputs.items()}
        step = ACTION["runs"]["steps"][-1]
        env = {
            name: given[text.removeprefix("${{ inputs.").removesuffix(" }}")]
            for name, text in step["env"].items()
        }
        self.run("bash", "-e", "-c", step["run"], **env)
        return (self.home / "output").read_text().splitlines()[1:-1]

    def subjects(self, branch: str) -> list[str]:
        """Return the subjects of the commits that a branch has ahead of main."""
        return self.run(
            "git", "-C", "../origin", "log", "--format=%s", f"main..{branch}"
        ).splitlines()


@pytest.fixture(scope="module")
def job_template(tmp_path_factory: pytest.TempPathFactory) -> tuple[Job, Path]:
    """A job, and a copy of its initial home directory."""
    job = Job(tmp_path_factory.mktemp("job").resolve())
    return job, shutil.copytree(job.home, tmp_path_factory.mktemp("made") / "home", symlinks=True)


@pytest.fixture
def job(job_template: tuple[Job, Path]) -> Job:
    job, home = job_template
    shutil.rmtree(job.home)
    shutil.copytree(home, job.home, symlinks=True)
    return job


def subject(name: str) -> str:
    return f"Update {name} from {OLD} to {NEW}"


RANGES = (
    ("latest", OLD, "latest"),
    ("minor", "v1.2.0", "^1.2.0"),
    ("patch", "shop-v1.2.0-rc.1", "~1.2.0-rc.1"),
    ("minor", "s3-v0.4.0", "^0.4.0"),
    ("patch", "s3-blueprint-v0.4.0", "~0.4.0"),
    ("minor", "http2-v1.0.0", "^1.0.0"),
    ("minor", "s3@1.2.0+b1", "^1.2.0"),
    ("^1 || ^3", "s3/v1.2", "^1,>=1.2||^3,>=1.2"),
    ("^1", OLD, "^1,>=1.0.0"),
    ("1.x || 2.x", OLD, "1.x,>=1.0.0||2.x,>=1.0.0"),
    ("minor", "v4", "^4"),
    ("kptfile", OLD, ""),
    ("minor", "4f2a9c1", ""),
)


@pytest.mark.parametrize(("versions", "present", "ref"), RANGES)
def test_packages_stay_within_a_version_range(versions: str, present: str, ref: str) -> None:
    assert range_to_constraint(versions, present) == ref
    assert not ref or is_constraint(ref)
    if ref:
        assert parse_constraint(ref)


def test_action_only_reports_without_a_branch(job: Job) -> None:
    assert job.act() == PINNED
    assert f"Would update shop from {OLD}" in (job.home / "summary").read_text()
    assert job.act(packages=f"shop\n\napps/cart@{NEW}\n", range="^2") == ["apps/cart"]
    assert job.run("git", "status", "--porcelain") == ""
    assert job.run("git", "-C", "../origin", "branch").split() == ["*", "main"]


@pytest.mark.parametrize("folder", ["./shop", "shop/", ".", "apps"])
def test_ref_applies_to_any_spelling_of_the_folder_path(job: Job, folder: str) -> None:
    assert job.act(packages=f"{folder}@{OLD}", branch="updates") == (
        ["web"] if folder == "." else []
    )


def test_folder_name_may_contain_an_at_sign(job: Job) -> None:
    job.run("git", "mv", "shop", "apps/a@b")
    job.run("git", "commit", "--quiet", "--message=Move")
    assert job.act(packages="apps/a@b") == ["apps/a@b"]
    assert job.act(packages=f"apps/a@b@{OLD}") == []


def test_a_tag_that_moves_is_followed(job: Job) -> None:
    """It goes along with releases: no reason to leave it for one of them."""
    upstream = ("git", "-C", "../.upstream")
    job.run(*upstream, "tag", "shop/v1", OLD)
    job.run("pkgupdate", "update", "shop@shop/v1", "--commit")
    assert job.act(packages="shop") == []
    job.run(*upstream, "tag", "--force", "shop/v1", NEW)
    assert job.act(packages="shop", range="patch") == ["shop"]
    assert "## Would update shop " in (job.home / "summary").read_text()


def test_ref_changed_by_another_bot_is_followed(job: Job) -> None:
    """Only that package is merged on its branch, also where others have something to follow."""
    (job.home / ".upstream" / "shop" / "new.yaml").write_text("a: 1\n")
    job.run("git", "-C", "../.upstream", "add", "--all")
    job.run("git", "-C", "../.upstream", "commit", "--quiet", "--message=Go on")
    kptfile = job.folder / "shop" / "Kptfile"
    kptfile.write_text(kptfile.read_text().replace(f"ref: {OLD}", f"ref: {NEW}", 1))
    job.run("git", "commit", "--quiet", "--all", "--message=Move")
    assert "web" in job.run("pkgupdate", "outdated")
    for merged in (["shop"], []):  # the push of the first job may start another one
        assert job.act(branch="renovate/shop", range="kptfile") == merged
        assert job.subjects("renovate/shop") == [subject("shop"), "Move"]


def test_the_recipe_for_renovate_pushes_no_update_that_needs_a_review(job: Job) -> None:
    """A push would start a second run, which passes."""
    page = (ROOT / "docs" / "ci.md").read_text()
    recipe = yaml.safe_load(page[page.index("name: renovate\n") :].partition("```")[0])
    step = recipe["jobs"]["merge"]["steps"][-1]
    (job.home / ".upstream" / "shop" / "new.yaml").write_text("a: 1\n")
    job.run("git", "-C", "../.upstream", "add", "--all")
    job.run("git", "-C", "../.upstream", "commit", "--quiet", "--message=Go on")
    job.run("git", "-C", "../.upstream", "tag", "v9.0.0")
    kptfile = job.folder / "shop" / "Kptfile"
    kptfile.write_text(kptfile.read_text().replace(f"ref: {OLD}", "ref: v9.0.0", 1))
    job.run("git", "commit", "--quiet", "--all", "--message=Move")
    job.run("git", "push", "--quiet", "origin", "HEAD:renovate/shop")
    inputs = {name: str(value) for name, value in step["with"].items()}
    with pytest.MonkeyPatch.context() as patch, pytest.raises(AssertionError, match="needs-review"):
        patch.setattr(job, "env", job.env | step["env"])
        job.act(**inputs | {"branch": "renovate/shop"})
    assert job.subjects("renovate/shop") == ["Move"]
    assert "lock-mismatch" in job.run("pkgupdate", "check", "shop", check=False)


def test_one_pull_request_covers_all_packages(job: Job) -> None:
    for _ in range(2):
        job.run("git", "switch", "--quiet", "main")
        assert job.act(branch="updates", pull_requests="one") == PINNED
        assert job.subjects("updates") == [subject("shop"), subject("apps/cart")]
    requests = (job.home / "requests").read_text()
    assert requests.startswith("head: updates\ntitle: Update 2 packages\n**Verdict: clean")
    assert requests.endswith("edited: 7\n") and requests.count("head: ") == 1


def test_each_package_gets_its_own_pull_request(job: Job) -> None:
    assert job.act(branch="updates", pull_requests="each") == PINNED
    assert job.subjects("updates-apps-cart") == [subject("apps/cart")]
    assert job.subjects("updates-shop") == [subject("shop")]
    requests = (job.home / "requests").read_text()
    assert f"head: updates-shop\ntitle: {subject('shop')}\n**Verdict: clean" in requests


def test_requests_target_the_current_branch_and_a_rerun_pushes_nothing(job: Job) -> None:
    job.run("git", "switch", "--quiet", "--create", "release-1")
    job.run("git", "mv", "shop", "apps-cart")
    job.run("git", "commit", "--quiet", "--message=Move")
    pushed = []
    for date in ("1767225600 +0000", "1767225700 +0000"):
        job.run("git", "switch", "--quiet", "release-1")
        job.run("pkgupdate", "bot", "--branch=up", "--requests=each", GIT_COMMITTER_DATE=date)
        pushed.append(job.run("git", "ls-remote", "origin", "up-apps-cart*").splitlines())
    assert pushed[0] == pushed[1] and len(pushed[0]) == 2
    assert (job.home / "requests").read_text().count("--base release-1\n") == 2


def test_failing_package_does_not_stop_the_others(job: Job) -> None:
    web = job.folder / "apps" / "cart" / "web.yaml"
    web.write_text(web.read_text().replace("memory: 256Mi", "memory: 1Gi"))
    kptfile = job.folder / "web" / "Kptfile"
    kptfile.write_text(kptfile.read_text().replace(UPSTREAM.removesuffix(".git"), "file:///gone"))
    job.run("git", "commit", "--quiet", "--all", "--message=Our own")
    with pytest.raises(
        AssertionError, match=r"(?s)update of apps/cart failed.*update of web failed"
    ):
        job.act(branch="updates", on_conflict="fail")
    assert job.subjects("updates") == [subject("shop"), "Our own"]


def test_long_pull_request_body_is_truncated_with_a_pointer(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    for name, value in (
        ("SERVER_URL", "https://github.com"),
        ("REPOSITORY", "a/b"),
        ("RUN_ID", "5"),
    ):
        monkeypatch.setenv(f"GITHUB_{name}", value)
    text = "| ü | 🚀 |\n" * 10_000
    body = shorten(text, BODY_LIMIT, job_url())
    assert BODY_LIMIT - 200 < len(body) < BODY_LIMIT and body.endswith("| ü | 🚀 |\n")
    assert "https://github.com/a/b/actions/runs/5" in body.splitlines()[0]
    assert shorten("short", BODY_LIMIT) == "short"


@pytest.fixture
def gitlab() -> Iterator[tuple[str, list[tuple[str, str, dict[str, str]]]]]:
    """A mock GitLab API, and the requests that it received."""
    seen: list[tuple[str, str, dict[str, str]]] = []

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            if "diverged" in self.path:
                self.answer({"iid": 3})
            else:
                self.answer([{"iid": 3}] if seen else [])

        def do_POST(self) -> None:
            content = self.rfile.read(int(self.headers["Content-Length"]))
            assert self.headers["PRIVATE-TOKEN"] == "secret"
            seen.append((self.command, self.path, json.loads(content)))
            self.answer({"iid": 3})

        do_PUT = do_POST

        def answer(self, data: object) -> None:
            self.send_response(200)
            self.end_headers()
            self.wfile.write(json.dumps(data).encode())

        def log_message(self, *_: object) -> None:
            pass

    with http.server.HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_address[1]}", seen
        server.shutdown()


def test_merge_requests_are_opened_on_gitlab(
    job: Job, gitlab: tuple[str, list[tuple[str, str, dict[str, str]]]]
) -> None:
    url, seen = gitlab
    env = {
        "GITLAB_CI": "true",
        "CI_API_V4_URL": url,
        "CI_PROJECT_ID": "5",
        "CI_DEFAULT_BRANCH": "main",
        "CI_COMMIT_BRANCH": "release-1",
        "PUSH_TOKEN": "secret",
    }
    for _ in range(2):
        job.run("git", "switch", "--quiet", "--detach", "main")
        job.run("pkgupdate", "bot", "--branch=updates", "--requests=one", "shop", **env)
    assert [(method, path) for method, path, _ in seen] == [
        ("POST", "/projects/5/merge_requests"),
        *[("PUT", "/projects/5/merge_requests/3")] * 3,  # label, description, label
    ]
    assert seen[1][2]["add_labels"] == "pkgupdate:clean"
    fields = seen[0][2]
    assert fields["target_branch"] == "release-1"
    assert fields["title"] == subject("shop") and fields["source_branch"] == "updates"
    assert fields["description"].startswith("**Verdict: clean")


def test_fail_on_warning_skips_the_package(job: Job) -> None:
    (job.folder / "shop" / "pkgupdate.yaml").write_text(
        "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\n"
        "immutable: [{kind: Deployment, path: spec.template}]\n"
    )
    job.run("git", "add", "--all")
    job.run("git", "commit", "--quiet", "--message=Our own")
    with pytest.raises(AssertionError, match="update of shop failed"):
        job.act(branch="strict", fail_on_warning="true")
    assert job.subjects("strict") == [subject("apps/cart"), "Our own"]
    job.run("git", "checkout", "--quiet", "main")
    job.act(packages="shop", branch="lenient", pull_requests="one")
    assert "immutable-field" in (job.home / "requests").read_text()


def test_range_setting_applies_unless_the_action_has_its_own(job: Job) -> None:
    (job.folder / "pkgupdate.yaml").write_text(f"{POLICY}range: patch\n")
    assert job.act() == []
    assert job.act(range="minor") == PINNED
    (job.folder / "pkgupdate.yaml").write_text(f"{POLICY}range: latest\n")
    assert job.act(packages="shop", range="kptfile") == []


def test_reviewer_corrects_the_branch_in_a_fresh_clone(job: Job) -> None:
    web = job.folder / "shop" / "web.yaml"
    web.write_text(web.read_text().replace("memory: 256Mi", "memory: 1Gi"))
    job.run("git", "commit", "--quiet", "--all", "--message=Our own")
    job.act(packages="shop", branch="updates", pull_requests="one")
    assert "memory: 1Gi" not in web.read_text()
    assert "`pkgupdate choose shop`" in (job.home / "requests").read_text()

    reviewer = """
        git clone --quiet --branch=updates ../origin ../review && cd ../review
        pkgupdate choose shop --on-conflict local | sed -n 's/^next: //p' >../steps
        sh -e ../steps && git push --quiet
    """
    own = {"PKGUPDATE_CACHE_DIR": str(job.home / "empty"), "GIT_COMMITTER_EMAIL": "r@example.org"}
    job.run("bash", "-e", "-o", "pipefail", "-c", reviewer, **own)
    changed = job.run("git", "-C", "../origin", "show", "--format=", "--unified=0", "updates")
    added = [line for line in changed.splitlines() if line.startswith("+ ")]
    assert len(added) == 1 and "memory: 1Gi" in added[0]

    corrected = job.subjects("updates")
    job.run("git", "switch", "--quiet", "main")
    job.act(packages="shop", branch="updates", pull_requests="one")
    assert job.subjects("updates") == corrected


@pytest.mark.parametrize(
    ("files", "needs_helm"),
    [
        pytest.param(["my web/Kptfile", "my web/Chart.yaml"], True, id="a forked chart"),
        pytest.param(["Kptfile", "charts/web/Chart.yaml"], True, id="a chart in a package"),
        pytest.param(["web/Kptfile", "own/Chart.yaml"], False, id="the team's own chart"),
    ],
)
def test_helm_is_installed_for_a_forked_chart(tmp_path, processes, files, needs_helm):
    for name in files:
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text("")
    (step,) = (step for step in ACTION["runs"]["steps"] if step.get("id") == "missing")
    without_programs = "command() { false; }"
    script = f"git init -q; git add .; touch output; {without_programs}\n{step['run']}"
    variables = os.environ | {"GITHUB_OUTPUT": "output"}
    command = ["bash", "-eo", "pipefail", "-c", script]
    subprocess.run(command, cwd=tmp_path, env=variables, check=True)
    assert (tmp_path / "output").read_text() == ("helm=true\n" if needs_helm else "")
