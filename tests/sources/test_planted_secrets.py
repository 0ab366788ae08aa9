"""Secrets planted in every supported format reach neither a report nor the stored base."""

import json
import random
import string
import textwrap

import pytest
import yaml

from pkgupdate.package.tree import FileKind, FileState, MemoryTree
from pkgupdate.secrets.credentials import find_credentials
from pkgupdate.secrets.documents import Mask
from pkgupdate.sources.masking import Masker, find_placeholders
from tests.support.example import git
from tests.support.forks import PLAIN_TEXT_WAIVER, POLICY, config_map
from tests.support.upstream_repo import write_files

NAMES = ["password", "DB_PASS", "GF_SECURITY_SECRET_KEY", "secret_key", "apiKey", "APP_SECRET"]
# N is a name, and V its value.
CONFIG_FILES = {
    "ini": "[db]\nN = V\n",
    "conf": "N = two words#V\n",
    "toml": '[db]\nN = "V"\n',
    "properties": "db.N=V\n",
    "env": "export N='V'\n",
    "sh": "run --N=V\n",
    "xml": "<db><N>V</N></db>\n",
    "json": '{\n  "N": "V"\n}\n',
    "yaml": "db:\n  N: V\n",
    "yml": "env:\n- name: N\n  value: V\n",
    "md": "Set `N=V`.\n",
    "tpl": "{{ if .db }}\nN: V\n{{ end }}\n",
}
STRINGS = [
    "ghp_V",
    "Bearer V",
    "Authorization: Basic V",
    "postgres://app:V@db/app",
    "https://hooks.slack.com/services/T1/B1/V",
    "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxIn0.V",
    "curl -u app:V https://example.com",
    "redis-server --requirepass V",
]


def planted(seed, version):
    """Return a package's files, and the secrets in them, which differ between versions."""
    names, values, secrets = random.Random(seed), random.Random(f"{seed} {version}"), []

    def plant(template, name=""):
        secrets.append("Z9" + "".join(values.choices(string.ascii_letters, k=18)))
        return template.replace("V", "\0").replace("N", name or "N").replace("\0", secrets[-1])

    def config(extension):
        return plant(
            CONFIG_FILES[extension],
            names.choice(NAMES[: -1 if extension in ("xml", "conf") else 9]),
        )

    files = {f"app.{extension}": config(extension) for extension in CONFIG_FILES}
    blocks = {f"a.{e}": "|\n" + textwrap.indent(config(e), "    ")[:-1] for e in CONFIG_FILES}
    quoted = {f"a.{e}": json.dumps(config(e)) for e in CONFIG_FILES}
    strings = {f"s{i}": json.dumps(plant(text)) for i, text in enumerate(STRINGS)}
    files |= {
        "blocks.yaml": config_map("blocks", **blocks),
        "quoted.yaml": config_map("quoted", **quoted),
        "strings.yaml": config_map("strings", **strings),
        "arguments.yaml": config_map("arguments", a=1)
        + plant("block:\n- run\n- --db.password # required\n- V\n")
        + plant('flow: ["--requirepass", "V", "--port", "80"]\n'),
        "strings.txt": "".join(plant(text) + "\n" for text in STRINGS),
        "comments.yaml": config_map("comments", a=plant("1 # password: V"), b=plant("2 # ghp_V")),
        "secret.yaml": config_map("s", a=plant("V") + plant(" # was V")).replace(
            "ConfigMap", "Secret"
        ),
        "crd.yaml": "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\n"
        + plant("metadata:\n  name: a\nspec:\n  default: ghp_V\n"),
    }
    return files, secrets


def states(files):
    return {path: FileState.whole(FileKind.FILE, text.encode()) for path, text in files.items()}


def leaks(text, secrets):
    return [line for line in text.splitlines() if any(secret in line for secret in secrets)]


@pytest.mark.integration
@pytest.mark.parametrize("seed", range(6))
@pytest.mark.sweep(2)
def test_masking_hides_and_restores_every_secret(seed):
    files, secrets = planted(seed, 1)
    if seed % 2:
        files = {path: text.replace("\n", "\r\n") for path, text in files.items()}
    masked = Masker("salt").mask_secrets(states(files))
    for path, text in files.items():
        assert not leaks(Mask().mask_text(text), secrets), path
        assert not leaks(masked[path].content.decode(), secrets), path
    assert b"[db]" in masked["blocks.yaml"].content  # config files keep their other lines
    restored = Masker("salt").restore_secrets(masked, MemoryTree(states(files)))
    assert not find_placeholders(restored)
    assert restored == states(files)


@pytest.mark.parametrize("seed", [0, *(pytest.param(n, marks=pytest.mark.slow) for n in (1, 2))])
@pytest.mark.sweep(1)
def test_no_output_or_committed_metadata_has_a_secret(fork, tmp_path, seed):
    (old, first), (new, second), (ours, third) = (planted(seed, n) for n in (1, 2, 3))
    write_files(tmp_path / "1", old)
    write_files(tmp_path / "2", new)
    shown = [fork.ok("get", "--from=../1", "p@1", "-v"), fork.read(".pkgupdate-base")]
    fork.edit(dict(random.Random(seed).sample(sorted(ours.items()), 8)))
    update = ("update", "p@2", "--from=../2")
    shown += [fork.ok("diff", "p"), fork.ok("blame", "p"), fork.ok("status", "p", "-v")]
    for form in ("text", "details", "json", "markdown", "diff", "html", "mutations", "sarif"):
        shown.append(fork.ok(*update, "--dry-run", "--format", form))
    shown.append(fork.run(*update, "--commit", "-v").err)
    assert "secret-in-commit" in shown[-1]  # one run of a generator does not show what is random
    (fork.local / "pkgupdate.yaml").write_text(POLICY + PLAIN_TEXT_WAIVER)
    shown.append(fork.ok(*update, "--commit", "-v"))
    shown += [git(fork.local, "log", "--format=%B"), fork.read(".pkgupdate-base")]
    assert not leaks("\n".join([*shown, fork.read("Kptfile")]), first + second + third)
    assert len(leaks(fork.read("blocks.yaml"), first + second + third)) == len(CONFIG_FILES)


@pytest.mark.parametrize(
    "ours", [["--password", "Z9ours"], ["-v", "--password", "Z9old"], [], ["--token", "Z9ours"]]
)
def test_password_after_its_flag_is_hidden_but_other_arguments_are_shown(fork, tmp_path, ours):
    def version(port, *words):
        return config_map(a=1) + yaml.dump({"args": ["run", *words, "--log", f"--port={port}"]})

    old, new = version(80, "--password", "Z9old"), version(81, "--password", "Z9new")
    write_files(tmp_path, {"1/a.yaml": old, "2/a.yaml": new})
    fork.ok("get", "--from=../1", "p@1")
    shown = [fork.read(".pkgupdate-base")]
    fork.edit({"a.yaml": version(80, *ours)})
    shown += [fork.ok("diff", "p"), fork.ok("blame", "p", "ConfigMap/cm")]
    for form in ("json", "markdown", "diff", "html"):
        shown.append(fork.ok("update", "p@2", "--from=../2", "--dry-run", "--format", form))
    shown.append(fork.ok("update", "p@2", "--from=../2", "-v"))
    assert not leaks("\n".join(shown), ["Z9"])
    assert "--port=81" in shown[-1]


def test_masked_config_file_merges_by_key(fork, tmp_path):
    def version(host, port, password):
        text = f"|\n    [db]\n    host = {host}\n    password = {password}\n    port = {port}"
        return config_map(**{"app.ini": text})

    write_files(tmp_path, {"1.yaml": version("a", 1, "x"), "2.yaml": version("a", 2, "y")})
    fork.ok("get", "--from=../1.yaml", "p@1")
    [name] = (file.name for file in (fork.local / "p").glob("*.yaml"))
    fork.edit({name: version("ours", 1, "x")})
    fork.ok("update", "p@2", "--from=../2.yaml", "--on-conflict=fail")
    assert yaml.safe_load(fork.read(name)) == yaml.safe_load(version("ours", 2, "y"))


@pytest.mark.parametrize(
    "text",
    [
        "description: Use Bearer authentication, or Basic authentication.",
        "secret: tls-cert-2024-01-a-long-name",
        "existingSecretKey: admin-password",
        "data:\n- secretKey: password\n  remoteRef: {key: db}",
        "path: spec.data[secretKey=password].remoteRef",
        "args: ['--password=$(PASSWORD)', --tls-secret=webhook-certs, --password --verbose]",
        "args: [--password, $(PASSWORD), --use-token, --verbose, --token-file, /run/token]",
        "Authorization: Bearer ${TOKEN}",
        "proxy_pass: http://backend",
        "image: registry.example.com:5000/app@sha256:" + "0" * 64,
    ],
)
def test_references_and_prose_stay_readable(text):
    assert Mask().mask_text(text) == text


def test_positions_survive_letters_whose_lowercase_is_longer():
    text = "İ" * 40 + "\ntoken=abc\n"
    assert [text[start:end] for start, end, _ in find_credentials(text)] == ["abc"]


def test_env_file_is_unedited_after_line_ending_conversion(fork, tmp_path):
    for version in "12":
        write_files(tmp_path / version, {"a.yaml": config_map(a=1), "a.env": f"A={version}\nB=b\n"})
    fork.ok("get", "--from=../1", "p@1")
    fork.edit({})
    git(tmp_path, "clone", "-q", "-c", "core.autocrlf=true", str(fork.local), "clone")
    fork.ok("diff", tmp_path / "clone/p", "--exit-code")
    fork.ok("update", f"{tmp_path}/clone/p@2", "--from=../2", "--on-conflict=fail")
    assert (tmp_path / "clone/p/a.env").read_bytes() == b"A=2\r\nB=b\r\n"


UNPARSED_SECRETS = [
    "kind: Secret\ndata:\n{{- if .a }}\n  a: Z9\n\n{{- end }}\n  b: 'Z9b'\ntype: Opaque\n",
    "stringData:\n  key: |\n    Z9 one\n    Z9 two\nkind: Secret\n",
    'kind: Secret\ndata:\n  a: {{ .a | default "Z9" | b64enc }}\n  b: {{ .b }}Z9\n',
    "kind: Secret\nstringData: {a: Z9}\n",
    '{\n  "kind": "Secret",\n  "data": {\n    "a": "Z9"\n  }\n}\n',
    '{"kind": "Secret", "data": {"a": "Z9"}}\n',
    "secretGenerator:\n- name: db\n  literals:\n  - a=Z9\n",
]
UNPARSED_CREDENTIALS = [
    "password: Z9\n",
    "password: >-\n  Z9\n",
    "env:\n- name: DB_PASSWORD\n  value: Z9\n",
    "env:\n- {name: DB_PASSWORD, value: Z9}\n",
    "args:\n- --password\n- Z9\n",
    "args: [--password, Z9]\n",
]
CRD = "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\n"
WRAPPERS = {
    "README.md": lambda text: f"Run:\n\n```yaml\n{text}```\n\n```yaml\ndata:\n  size: 1\n```\n",
    "list.md": lambda text: f"1. Apply: this\n\n{textwrap.indent(text, '    ')}\nsize: 1\n",
    "a.yaml": lambda text: f"{{{{- if .on }}}}\n{text}size: 1\n{{{{- end }}}}\n",
    "a.yaml.j2": lambda text: f"{{% if on %}}\nsize: 1\nname: {{{{ name }}}}\n{text}",
    "crd.yaml": lambda text: f"{CRD}default:\n{textwrap.indent(text, '  ')}size: 1\n",
}


@pytest.mark.integration
@pytest.mark.parametrize("newline", ["\n", "\r\n"])
@pytest.mark.parametrize("path", WRAPPERS)
def test_markdown_templates_and_crds_lose_only_their_secret_lines(path, newline):
    for text in UNPARSED_CREDENTIALS + UNPARSED_SECRETS * (path != "crd.yaml"):
        files = states({path: WRAPPERS[path](text).replace("\n", newline)})
        masked = Masker("salt").mask_secrets(files)
        assert b"Z9" not in masked[path].content, text
        assert b"size: 1" in masked[path].content, text
        assert Masker("salt").restore_secrets(masked, MemoryTree(files)) == files


def test_crd_schema_of_a_password_is_not_masked():
    schema = "password:\n  type: string\ndata:\n  description: 'Needs kind: Secret.'\n"
    files = states({"crd.yaml": CRD + schema})
    assert Masker("salt").mask_secrets(files) == files


def test_template_with_masked_lines_merges_both_sides(fork, tmp_path):
    def version(first, last):
        return f"{{{{ if .a }}}}\nkind: Secret\ndata:\n  a: {first}\n  b: Z9b\n  c: {last}\n"

    for name, first in (("1", "Z9old"), ("2", "Z9new")):
        write_files(tmp_path / name, {"a.yaml": config_map(a=1), "s.tpl": version(first, "Z9c")})
    fork.ok("get", "--from=../1", "p@1")
    fork.edit({"s.tpl": version("Z9old", "Z9ours")})
    fork.ok("update", "p@2", "--from=../2", "--on-conflict=fail")
    assert fork.read("s.tpl") == version("Z9new", "Z9ours")
    assert "Z9" not in fork.read(".pkgupdate-base")
