"""A SOPS file stays in one piece, in a merge of branches and in an update."""

from pathlib import Path

import pytest
import yaml

from tests.support.encrypted_secrets import RECIPIENT, sops
from tests.support.example import git
from tests.support.forks import config_map
from tests.support.merging_user import Follower, try_git

SECRET = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n" + "".join(
    f"  {key}: old\n" for key in ("user", "host", "port", "token")
)


@pytest.mark.parametrize(
    ("answer", "is_staged", "changed"), [("l", False, "token"), ("u", True, "user")]
)
def test_answer_takes_one_sides_entire_file(fork, monkeypatch, answer, is_staged, changed):
    fork.ok("git", "enable")
    Path("db.yaml").write_text(SECRET)
    sops("encrypt", "--in-place", f"--age={RECIPIENT}", "db.yaml")
    fork.edit({})
    for switch, key in ((["-qc", "other"], "user"), (["-q", "main"], "token")):
        git(fork.local, "switch", *switch)
        sops("set", "db.yaml", f'["stringData"]["{key}"]', '"new"')
        fork.edit({})
    assert try_git("merge", "other")[0]
    if is_staged:
        git(fork.local, "add", "-A")
    user = Follower(fork.run, monkeypatch, answer)
    git(fork.local, *user.resolve())
    (question,) = user.questions
    assert "SOPS encrypted this file" in question
    values = yaml.safe_load(sops("decrypt", "db.yaml"))["stringData"]
    assert [key for key, value in values.items() if value == "new"] == [changed]


@pytest.mark.parametrize(
    "rule", [["--encrypted-regex=^(data|stringData)$"], []], ids=["data-only", "default"]
)
class TestUpstreamAddsKey:
    @pytest.fixture
    def encrypted(self, fork, rule):
        fork.release({"db.yaml": SECRET, "web.yaml": config_map(a="old")}, "v1.0.0")
        fork.get("v1.0.0")
        sops("encrypt", "--in-place", f"--age={RECIPIENT}", *rule, "p/db.yaml")
        fork.edit({})
        fork.release(
            {"db.yaml": f"{SECRET}  salt: new\n", "web.yaml": config_map(a="new")}, "v1.0.1"
        )
        return fork.read("db.yaml")

    def test_sops_is_advised_instead_of_choose(self, fork, encrypted):
        for words in (["update", "p@v1.0.1"], ["choose", "p"]):
            done = fork.run(*words)
            output = " ".join(f"{done.out} {done.err}".split())
            assert "upstream adds `stringData.salt`; edit your encrypted file with sops" in output
            assert "pkgupdate choose" not in output
        assert fork.read("db.yaml") == encrypted

    def test_choose_decides_only_the_other_collisions(self, fork, encrypted):
        fork.edit({"web.yaml": fork.read("web.yaml").replace("old", "mine")})
        assert "pkgupdate choose" in fork.ok("update", "p@v1.0.1", "--on-conflict=local")
        done = fork.run("choose", "p", "--on-conflict=upstream")
        assert "kept what you encrypted in db.yaml" in done.err
        assert "new" in fork.read("web.yaml")
        assert fork.read("db.yaml") == encrypted

    def test_protected_file_is_clean_while_nothing_needs_the_key(self, fork, encrypted):
        fork.ok("protect", "--package", "p", "db.yaml")
        fork.edit({})
        assert "Verdict: clean" in fork.ok("update", "p@v1.0.1")
        assert fork.read("db.yaml") == encrypted
