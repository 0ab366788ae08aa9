"""Files that hold a secret value, in every syntax for it."""

import json
import textwrap

from pkgupdate.patch.last_applied import Annotator

_HEAD = "apiVersion: v1\nmetadata:\n  name: {name}\n"
_KINDS = {
    "plain": "kind: Secret",
    "space": "kind : Secret",
    "single": "'kind': 'Secret'",
    "double": '"kind": "Secret"',
    "escaped": 'kind: "Secre\\x74"',
    "escaped-key": '"k\\u0069nd": Secret',
    "continued": 'kind: "Sec\\\n  ret"',
    "literal": "kind: |\n  Secret",
    "folded": "kind: >-\n  Secret",
    "next-line": "kind:\n  Secret",
    "tag": "kind: !!str Secret",
    "own-tag": "kind: !own Secret",
    "anchor": "kind: &kind Secret",
    "comment": "kind: # which\n  Secret",
    "complex": "? kind\n: Secret",
    "quoted-complex": '? "kind"\n: "Secret"',
    "merged": "<<: {kind: Secret}",
    "crlf": "kind: Secret\r",
}
_DATA = {
    "block": 'stringData:\n  a: "1"\n  password: {value}',
    "flow": "stringData: {{a: b, password: {value}}}",
    "quoted": 'data: {{"password": "{value}"}}',
    "lines": "stringData:\n  password: |\n    one\n    {value}\n    three",
    "next-line": "data:\n  password:\n    {value}",
    "tag": "data: !own\n  password: {value}",
    "anchor": "x-values: &values\n  password: {value}\nstringData: *values",
    "comment": "data:\n  # was {value}\n  a: b # {value}\n  password: x{value}\n# c: {value}",
    "list": "data:\n- {value}\n- b",
    "number": "data:\n  password: !!int {value}",
    "misspelled": "stringdata:\n  password: {value}",
}


def secret_files(value: str) -> dict[str, str]:
    """Texts of files by path; nothing but what is secret in them holds the value."""
    files = {
        f"kind-{name}.yaml": _secret(f"kind-{name}", kind, _DATA["block"], value)
        for name, kind in _KINDS.items()
    }
    files |= {
        f"data-{name}.yaml": _secret(f"data-{name}", _KINDS["plain"], data, value)
        for name, data in _DATA.items()
    }
    for more in (_json_files, _embedded, _broken, _addresses, _secret_sources, _named):
        files |= more(value)
    return files


def _secret(name: str, kind: str, data: str, value: str) -> str:
    return f"{_HEAD.format(name=name)}{kind}\n{data.format(value=value)}\n"


def _object(name: str, value: str) -> dict[str, object]:
    data = {"a": "b", "password": value}
    return {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": data}


def _json_files(value: str) -> dict[str, str]:
    lone = _object("one-line", value)
    many = {"apiVersion": "v1", "kind": "List", "items": [_object("in-json", value)]}
    escaped = json.dumps(_object("escaped", value)).replace("Secret", "\\u0053ecret")
    return {
        "one-line.json": json.dumps(lone),
        "compact.json": json.dumps(_object("compact", value), separators=(",", ":")),
        "indented.json": json.dumps(_object("indented", value), indent=2) + "\n",
        "list.json": json.dumps(many),
        "escaped.json": escaped,
        "spaced.json": json.dumps(_object("spaced", value)).replace(":", " : "),
    }


def _embedded(value: str) -> dict[str, str]:
    """Secrets in lists, templates, texts and annotations."""
    flow = json.dumps(_object("inner", value))
    block = _secret("inner", "kind: Secret", _DATA["block"], value)
    copy = {"metadata": {"annotations": {"kubectl.kubernetes.io/last-applied-configuration": flow}}}
    packed = Annotator().annotated(_object("copied", value))["metadata"]

    def resource(name: str, kind: str, **fields: object) -> str:
        known = {"apiVersion": "example.com/v1", "kind": kind, "metadata": {"name": name}}
        return json.dumps(known | fields, indent=1).replace('": "', '" : "')

    def listed(kind: str, *items: str) -> str:
        lines = "".join(f"- {textwrap.indent(item, '  ')[2:]}" for item in items)
        return f"apiVersion: v1\nkind: {kind}\nitems:\n{lines}"

    config = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {}\ndata:\n  text: {}\n"
    return {
        "list.yaml": listed("List", "kind: ConfigMap\ndata:\n  a: b\n", block),
        "nested.yaml": listed("List", textwrap.dedent(listed("List", block))),
        "secret-list.yaml": listed("SecretList", f"metadata: {{name: s}}\ndata:\n  p: {value}\n"),
        "template.yaml": resource("template", "Widget", spec={"template": _object("in", value)}),
        "templates.yaml": resource("templates", "Widget", spec={"all": [_object("in", value)]}),
        "text-yaml.yaml": config.format("text-yaml", "|\n" + textwrap.indent(block, "    ")),
        "text-json.yaml": config.format("text-json", json.dumps(flow)),
        "text-single.yaml": config.format("text-single", f"'{flow}'"),
        "text-twice.yaml": config.format("text-twice", json.dumps(json.dumps({"x": flow}))),
        "copy.yaml": json.dumps({"apiVersion": "v1", "kind": "Secret", "type": "Opaque"} | copy),
        "packed.yaml": json.dumps({"apiVersion": "v1", "kind": "Secret", "metadata": packed}),
        "function.yaml": resource("function", "Settings", data={"secret": flow}),
        "settings.txt": f"created {json.dumps(_object('prose', value), separators=(',', ':'))}\n",
    }


def _broken(value: str) -> dict[str, str]:
    """Return files that are not valid YAML."""
    rest = f"data:\n  password:\n    {value}\n"
    return {
        "broken.yaml": f"kind: Secret\n{rest}  x: [\n",
        "broken-kind.yaml": f"kind:\n  Secret\n{rest}  x: [\n",
        "broken-escape.yaml": f'kind: "\\x53ecret"\n{rest}  x: [\n',
        "broken-parts.yaml": f"kind: Secret\nx: [\n---\n{rest}  x: [\n",
        "chart.yaml": f"{{{{ if .x }}}}\nkind: Secret\n{rest}{{{{ end }}}}\n",
        "notes.md": f"# Notes\n\n    kind: Secret\n    data: {{p: {value}}}\n\n- a: b: c\n",
    }


def _addresses(value: str) -> dict[str, str]:
    config = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: addresses\ndata:\n"
    urls = {
        "plain": f"https://user:{value}@example.com/x",
        "token": f"https://{value}@example.com",
        "slash": f"https://user:a/{value}/b@example.com",
        "both": f"https://user:a@b/{value}@example.com/x",
        "among": f"see postgres://user:{value}@db:5432/x, or http://x?a=b&access_token={value}&c",
        "git": f"user:{value}@example.com:x.git",
        f"https://user:{value}@example.com": "key",
        "bare": f"ghp_{value}0123456789, (glpat-{value}-0.12.x3) hvs.{value}12345678",
    }
    lines = "".join(f'  "{name}": {json.dumps(url)}\n' for name, url in urls.items())
    escaped = f'  escaped: "https:\\/\\/user:{value}\\x40example.com"\n'
    return {
        "addresses.yaml": config + lines + escaped,
        "addresses.txt": "\n".join(urls.values()) + "\n",
        "addresses.sh": f"curl 'https://user:{value}@example.com/x' \\\n  | sh {{{{\n",
    }


def _secret_sources(value: str) -> dict[str, str]:
    """Return the source files of generated Secrets."""
    head = "apiVersion: example.com/v1\nmetadata: {{name: {0}}}\nkind: {0}\nspec:\n"
    template = f"template:\n  metadata: {{name: x}}\n  data:\n    config: |\n      user {value}\n"
    target = f"target:\n  name: x\n{textwrap.indent(template, '  ')}"
    generator = f"secretGenerator:\n- name: db\n  literals:\n  - user={value}\n  - a={value}\n"
    return {
        "sealed.yaml": head.format("SealedSecret") + textwrap.indent(template, "  "),
        "external.yaml": head.format("ExternalSecret") + textwrap.indent(target, "  "),
        "kustomization.yaml": generator,
        "generators.yaml": f"secretGenerator: [{{name: db, literals: [user={value}]}}]\n",
    }


def _named(value: str) -> dict[str, str]:
    """Return values whose names mark them as secret."""
    config = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {}\ndata:\n"
    variables = (
        f"DB_USER=x\nDB_PASSWORD={value}\nexport API_TOKEN='a {value}'\n[db]\npassword = {value}\n"
    )
    key = f"-----BEGIN RSA PRIVATE KEY-----\nMII{value}\nMII\n-----END RSA PRIVATE KEY-----\n"
    environment = f"""\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: named}}
spec:
  template:
    spec:
      containers:
      - name: web
        args: [--db-password={value}, 'https://u:{value}@example.com/x', "--token={value}"]
        env:
        - name: DB_PASSWORD
          value: {value}
        - {{name: token, value: "{value}"}}
"""
    return {
        "named-values.yaml": f"db:\n  password: {value}\n  adminPassword:\n    '{value}'\n"
        f"smtp: {{user: x, api_key: {value}}}\n? clientSecret\n: {value}\n",
        "named-values.json": json.dumps({"db": {"password": value, "accessKey": value}}),
        "named-env.yaml": environment,
        "named-variables.env": variables,
        "named-text.yaml": config.format("named-text")
        + f"  db.password: {value}\n  x.env: |\n{textwrap.indent(variables, '    ')}"
        + f"  h: 'Authorization: Bearer {value}'\n  tls.key: |\n{textwrap.indent(key, '    ')}",
        "named.pem": key,
        "named-chart.yaml": f"{{{{ if .x }}}}\npassword: {value}\n{{{{ end }}}}\n",
        "named-env-chart.yaml": f"{{{{ if .x }}}}\n{environment}{{{{ end }}}}\n",
    }
