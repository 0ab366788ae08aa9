"""Every kind of secret, in every wrapper, against every output."""

import json
import sys
import textwrap
from pathlib import Path

import pytest

from pkgupdate.errors import UpstreamError
from pkgupdate.package.tree import FileKind, FileState, MemoryTree
from pkgupdate.secrets.documents import Mask
from pkgupdate.secrets.printable import sanitize_program_output
from pkgupdate.sources.masking import Masker
from pkgupdate.sources.programs import run_program
from tests.support.command_fixtures import fork
from tests.support.example import git
from tests.support.forks import PLAIN_TEXT_WAIVER, POLICY, config_map
from tests.support.upstream_repo import write_files

__all__ = ["fork"]

# VALUE stands for the secret.
KINDS = {
    "secret": "kind: Secret\nstringData:\n  dsn: VALUE\n",
    "sealed": "kind: SealedSecret\nspec:\n  encryptedData:\n    dsn: VALUE\n",
    "literal": "secretGenerator:\n- name: db\n  literals:\n  - dsn=VALUE\n",
    "flow-literal": "secretGenerator: [{name: db, literals: [dsn=VALUE]}]\n",
    "literal-with-url": "secretGenerator:\n- name: db\n  literals:\n  - a=VALUE://u:p@db/app\n",
    "key": "db:\n  password: VALUE\n",
    "variable": "env:\n- name: DB_PASSWORD\n  value: VALUE\n",
    "flag": "args:\n- --password\n- VALUE\n",
    "flow-flag": "args: [--password, VALUE]\n",
    "assignment": "args:\n- --db-password=VALUE\n",
    "url": "dsn: postgres://app:VALUE@db/app\n",
    "bearer": "header: Bearer VALUE\n",
    "header": "httpHeaders:\n- name: Authorization\n  value: VALUE\n",
    "header-with-scheme": "httpHeaders:\n- name: authorization\n  value: ApiKey VALUE\n",
    "header-line": "run: |\n  curl -H 'Authorization: VALUE' localhost\n",
    "client-script": "run: |\n  mysql -e 'a; b' \\\n    -pVALUE app\n",
    "client-list": "command:\n- mysqladmin\n- ping\n- -pVALUE\n",
    "client-flow": "command: [/usr/bin/mariadb, -pVALUE]\n",
    "client-args": "args:\n- -pVALUE\ncommand: [mysqldump]\n",
    "prefix": "login: ghp_VALUE0123456789\n",
    "json-patch": "steps:\n- op: add\n  path: /stringData/dsn\n  value: VALUE\n",
    "json-patch-by-name": "steps:\n- op: add\n  path: /spec/password\n  value: VALUE\n",
}
WRAPPERS = {
    "plain.yaml": lambda text: text,
    "embedded.yaml": lambda text: config_map(inner="|\n" + textwrap.indent(text, "    ")[:-1]),
    "quoted.yaml": lambda text: config_map(inner=json.dumps(text)),
    "go.yaml": lambda text: f"{{{{- if .a }}}}\n{text}{{{{- end }}}}\n",
    "embedded-go.yaml": lambda text: WRAPPERS["embedded.yaml"](WRAPPERS["go.yaml"](text)),
    "jinja.yaml.j2": lambda text: f"{{% if a %}}\n{text}{{% endif %}}\n",
    "invalid.yaml": lambda text: f"{text}unclosed: [\n",
    "page.md": lambda text: f"Apply: this\n\n```yaml\n{text}```\n",
    "text.txt": lambda text: text,
}
FORMATS = ("text", "details", "markdown", "json", "diff", "html", "mutations", "sarif")


def package(wrapper, side):
    """Return a file for each kind, with an ordinary value and a secret that starts with `Z9`."""
    files = {}
    for number, (kind, template) in enumerate(KINDS.items()):
        text = template.replace("VALUE", f"Z9{side}{number}x")
        text = f"ordinary: plain-{side}\nfirst: 1\nsecond: 2\n{text}"
        files[f"{kind}/{wrapper}"] = WRAPPERS[wrapper](text).replace("name: cm", f"name: {kind}")
    return files


def leaks(text):
    return [line.strip()[:200] for line in text.splitlines() if "Z9" in line]


@pytest.mark.parametrize("wrapper", WRAPPERS)
def test_no_output_shows_a_colliding_secret(fork, tmp_path, wrapper):
    write_files(tmp_path / "1", package(wrapper, "old"))
    write_files(tmp_path / "2", package(wrapper, "new"))
    outputs = {"get": fork.ok("get", "--from=../1", "p@1", "-v")}
    outputs["first base"] = fork.read(".pkgupdate-base")
    # One of the new secrets looks generated, which would stop the commit.
    (fork.local / "pkgupdate.yaml").write_text(POLICY + PLAIN_TEXT_WAIVER)
    fork.edit(package(wrapper, "ours"))
    outputs["local diff"] = fork.ok("diff", "p")
    outputs["blame"] = fork.ok("blame", "p")
    update = ("update", "p@2", "--from=../2")
    for form in FORMATS:
        outputs[form] = fork.ok(*update, "--dry-run", "-v", "--format", form)
    outputs["default"] = fork.ok(*update, "--dry-run")
    outputs["update"] = fork.ok(*update, "--commit")
    outputs["commit message"] = git(fork.local, "log", "--format=%B")
    outputs["base"] = fork.read(".pkgupdate-base")

    assert {name: leaks(text) for name, text in outputs.items() if leaks(text)} == {}
    # A text with a Secret may be hidden entirely, and so is a file with a generated secret.
    for kind in KINDS.keys() - {"secret", "prefix"}:
        decisions = json.loads(outputs["json"])["decisions"]
        in_file = [d for d in decisions if d["file"] == f"{kind}/{wrapper}"]
        is_hidden_entirely = kind == "variable" and wrapper != "plain.yaml"
        assert is_hidden_entirely or "plain-new" in json.dumps(in_file), kind


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize("wrapper", WRAPPERS)
def test_program_that_quotes_its_input_shows_no_secret(tmp_path, wrapper):
    files = package(wrapper, "ours")
    (tmp_path / "input").write_text("".join(files.values()))
    print_words = "import sys; sys.exit('\\n'.join(open(sys.argv[1]).read().split()))"
    with pytest.raises(UpstreamError) as raised:
        inputs = [text.encode() for text in files.values()]
        run_program(
            sys.executable, "-c", print_words, str(tmp_path / "input"), timeout=60, inputs=inputs
        )
    assert leaks(raised.value.why) == []


def test_patch_of_a_secret_is_hidden_by_its_target(fork, tmp_path):
    def kustomization(value):
        patch = f"- op: add\n      path: /data/dsn\n      value: {value}"
        text = f"patches:\n- target: {{kind: Secret}}\n  patch: |\n    {patch}\n"
        return {"kustomization.yaml": text, "a.yaml": config_map(a=1)}

    write_files(tmp_path / "1", kustomization("Z9old"))
    write_files(tmp_path / "2", kustomization("Z9new"))
    fork.ok("get", "--from=../1", "p@1")
    fork.edit(kustomization("Z9ours"))
    for form in FORMATS:
        assert not leaks(fork.ok("update", "p@2", "--from=../2", "--dry-run", "--format", form))
    assert "1 collided" in fork.ok("update", "p@2", "--from=../2", "--dry-run")
    assert not leaks(fork.read(".pkgupdate-base"))


def test_literals_of_a_config_map_generator_stay_visible(fork, tmp_path):
    def template(side):
        secrets = f"secretGenerator:\n- literals:\n  - a=Z9{side}\n"
        settings = f"configMapGenerator:\n- literals:\n  - color={side}\n"
        return {"k.yaml": WRAPPERS["go.yaml"](secrets + settings)}

    fork.release(template("old"), "v1")
    fork.release(template("new"), "v2")
    fork.get("v1", template("ours"))
    report = fork.ok("update", "p@v2", "-v")
    assert "color=new" in report and not leaks(report)


@pytest.mark.parametrize(
    "text",
    [
        "run: mkdir -p /var/lib/mysql && cp -pr /a /b",
        "run: find /var/lib/mysql -print",
        "run: mysql -P3306 --port 3306 -p app; ssh -p22 db",
        'run: mysql -p"$PASS" -p$(PASS) -p${PASS}',
        "run: docker run --name mysql -p3306:3306 mysql:8",
        "{command: [ssh, -p2222], image: mysql}",
        "{command: [mysql, -p, app], args: [-p$(PASS)]}",
        "authorization: Webhook",
        "note: 'Authorization: fix the cache'",
        "{name: ENABLE_AUTHORIZATION, value: 'true'}",
        "{name: Authorization, value: Bearer $(TOKEN)}",
    ],
)
def test_what_only_resembles_a_password_flag_or_a_header_stays_visible(text):
    assert Mask().mask_text(text) == text


@pytest.mark.parametrize("form", FORMATS)
def test_a_changed_probe_or_argument_of_a_workload_is_hidden(fork, form):
    def workload(side):
        probe = f"{{httpGet: {{httpHeaders: [{{name: Authorization, value: Z9{side}h}}]}}}}"
        container = (
            f"{{name: db, command: [mysqldump], args: [-uapp, -pZ9{side}a], livenessProbe: {probe},"
            f" readinessProbe: {{exec: {{command: [sh, -c, mysql -pZ9{side}s]}}}}}}"
        )
        head = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: db}\n"
        return {"a.yaml": f"{head}spec: {{template: {{spec: {{containers: [{container}]}}}}}}\n"}

    fork.release(workload("old"), "v1")
    fork.release(workload("new"), "v2")
    fork.get("v1", {})
    update = ("update", "p@v2", "--dry-run", "-v", "--format", form)
    applied = fork.ok(*update)
    fork.edit(workload("ours"))
    collided = fork.ok(*update)
    assert "Probe" in collided or form == "sarif"  # which has only warnings
    assert not leaks(applied + collided)


@pytest.mark.integration
@pytest.mark.parametrize("release", ["d293feae", "8e7dcb5b"])
def test_base_that_a_release_masked_is_restored(release):
    """The file has each text, and what that release masked and restored, with the salt `salt`."""
    recorded = Path(__file__).parents[2] / f"testdata/releases/masked-{release}.json"
    for path, (text, masked, expected) in json.loads(recorded.read_text()).items():
        stored = {path: FileState.whole(FileKind.FILE, masked.encode())}
        restored = Masker("salt").restore_secrets(stored, MemoryTree({path: text.encode()}))
        assert restored[path].content.decode() == expected, path


@pytest.mark.parametrize(
    "message",
    [
        "secret not found: tls-certificate-2024-frontend",
        "token expired; basic authentication failed",
        "no matches for Id Secret.v1.[noGrp]/db.[noNs]",
        "blob sha256:" + "0a" * 32,
    ],
)
def test_ordinary_messages_of_programs_stay_readable(message):
    assert sanitize_program_output(message) == message


def test_wrapping_starts_no_line_of_a_commit_message_with_a_ci_command(fork):
    def version(word):
        texts = {f"k{n}": f'"{"x " * n}::error::{word} and more"' for n in range(10, 40)}
        return {"a.yaml": config_map(**texts)}

    fork.release(version("old"), "v1")
    fork.release(version("new"), "v2")
    fork.get("v1", version("old x"))
    fork.ok("update", "p@v2", "--commit")
    message = git(fork.local, "log", "-1", "--format=%B")
    starts = [line.strip()[:13] for line in message.splitlines()]
    assert "\\u003a:error:" in starts
    assert not any(start.startswith("::") for start in starts)
