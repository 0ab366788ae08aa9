"""Generated upstreams whose releases move a team's secret, or use it in new places.

Each has the versions in `VERSIONS`. `web.yaml` never has a secret, and collides with the team's
`replicas` in every release.
"""

from tests.support.forks import config_map

VERSIONS = ("1.0.0", "1.0.1", "1.0.2", "1.0.3")
IGNORED = ("p/.env", "p/shared.private.yaml")
"""Every team ignores these. Upstream adds the first, and moves a resource into the second."""
ENCODINGS = {
    "plain": "{} | quote",
    "urlquery": 'printf "db://app:%s@db" ({} | urlquery) | quote',
    "json": 'dict "key" {} | toJson | quote',
    "base64": "{} | b64enc | quote",
    "pull-secret": 'dict "auth" (printf "app:%s" {} | b64enc) | toJson | b64enc | quote',
    "hex": 'printf "%x" {} | quote',
    "upper": "{} | upper | quote",
    "short": "{} | trunc 7 | quote",
    "digest": "{} | sha256sum | quote",
}
PLACES = {
    "secret": "apiVersion: v1\nkind: Secret\nmetadata:\n  name: {name}\n"
    "stringData:\n  a: {value}\n",
    "config-map": config_map("{name}", pepper="{value}"),
    "config-text": config_map("{name}") + "  app.conf: |\n    port 1\n    peer {value}\n",
    "list-item": "apiVersion: v1\nkind: Pod\nmetadata:\n  name: {name}\n"
    "spec:\n  volumes:\n  - name: {value}\n    emptyDir: {}\n",
    "comment": config_map("{name}", a="b # was {value}"),
    "annotation": "apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: {name}\n"
    "  annotations:\n    example.com/peer: {value}\n",
}
GENERATED = """\
{{- define "pw" -}}
{{- if not .Values.pw -}}{{- $_ := set .Values "pw" (RANDOM) -}}{{- end -}}{{ .Values.pw }}
{{- end -}}
"""
KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\npipeline:\n  mutators:\n"
SETTERS_STEP = "  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configPath: private.yaml\n"
REPLACEMENTS_STEP = (
    "  - image: gcr.io/kpt-fn/apply-replacements:v0.1.1\n    configPath: replacements.yaml\n"
)
LOCAL_CONFIG = '  annotations:\n    config.kubernetes.io/local-config: "true"\n'
REPLACEMENTS = f"""\
apiVersion: fn.kpt.dev/v1alpha1
kind: ApplyReplacements
metadata:
  name: copy
{LOCAL_CONFIG}replacements:
- source: {{kind: ConfigMap, name: private, fieldPath: data.db-password}}
  targets:
  - select: {{kind: ConfigMap}}
    reject: [{{name: private}}]
    fieldPaths: [data.pepper]
"""


def web(number, annotations="", env=""):
    return f"""\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: {number + 1}
  selector: {{matchLabels: {{app: web}}}}
  template:
    metadata:
      labels: {{app: web}}
      annotations:
        team: shop
{annotations}    spec:
      containers:
      - name: web
        image: example.com/web:1.0.{number}
        envFrom:
        - configMapRef: {{name: private}}
{env}"""


def manifest_releases(random, *, is_secret=False):
    """The file with the team's edit is renamed, joined with another, or overridden."""
    releases, name, neighbours, env = [], "private.yaml", "", ""
    adds_env_file, moves_shared = random.sample(range(1, len(VERSIONS)), 2)
    for number in range(len(VERSIONS)):
        change = random.choice(("rename", "join", "override", "uncover", "edit")) if number else ""
        if change in ("rename", "join"):
            name = f"moved-{number}.yaml"
        if change == "join":
            neighbours += f"---\n{config_map(f'other-{number}', a='b')}"
        if change == "override":
            env = "        env:\n        - {name: PEER, value: none}\n"
        private = config_map("private", PEER="change-me", size="small", release=f"r{number}")
        if is_secret:
            private = private.replace("ConfigMap", "Secret").replace(
                "data:\n  PEER", "stringData:\n  PEER"
            )
        files = {name: private + neighbours, "web.yaml": web(number, env=env)}
        shared = "shared.yaml" if number < moves_shared else "shared.private.yaml"
        files[shared] = config_map("shared", a="b")
        if number >= adds_env_file:
            files[".env"] = "LOG_LEVEL=info\n"
        files[".gitignore"] = "*.tmp\n" if change == "uncover" else "*.tmp\n*.local\n"
        releases.append(files)
    return releases


def pipeline_releases(random, *, uses_setters):
    """A function copies the team's password into the resources that each release adds."""
    private = config_map("private", **{"db-password": "change-me"}).replace(
        "\ndata:", f"\n{LOCAL_CONFIG}data:"
    )
    files = {"private.yaml": private, "Kptfile": KPTFILE + SETTERS_STEP}
    if not uses_setters:
        files |= {"Kptfile": KPTFILE + REPLACEMENTS_STEP, "replacements.yaml": REPLACEMENTS}
    releases = []
    for number in range(len(VERSIONS)):
        if number == 1 or random.random() < 0.5:
            around = random.choice(("{}", "db://app:{}@db")) if uses_setters else "{}"
            value = around.format("change-me") + f" # kpt-set: {around.format('${db-password}')}"
            files[f"user-{number}.yaml"] = config_map(f"user-{number}", pepper=value)
        releases.append({**files, "web.yaml": web(number)})
    return releases


def chart_releases(random, *, generates, has_secret=True):
    """Each release may use the password in one more place and encoding."""
    password = '(include "pw" .)' if generates else ".Values.password"
    files = {"db.yaml": _use("secret" if has_secret else "config-map", "db", password, "plain")}
    # No detector takes this value for a password.
    files["login.yaml"] = (
        "{{- with .Values.login }}\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: login\n"
        "data:\n  source: {{ quote . }}\n{{- end }}\n"
    )
    if generates:
        # A number counts as public, so no prefix of the password may be one by chance.
        hexadecimal = 'randAlphaNum 20 | sha1sum | trunc 39 | printf "a%s"'
        maker = random.choice(("randAlphaNum 20", hexadecimal))
        files["_pw.tpl"] = GENERATED.replace("RANDOM", maker)
    annotations = (
        '        checksum/db: {{ include (print $.Template.BasePath "/db.yaml") . | sha256sum }}\n'
        "        extra: {{ .Values.extra | quote }}\n"
        "        rollme: {{ randAlphaNum 5 | quote }}\n"
    )
    releases, tracked_until = [], random.randrange(1, len(VERSIONS))
    tracked_places = ("config-map", "config-text", "list-item")
    files["tracked.yaml"] = "---\n".join(
        _use(place, f"tracked-{place}", '"none"', "plain") for place in tracked_places
    )
    for number in range(len(VERSIONS)):
        if number == tracked_until:  # a report shows the changed fields, but none of a new file
            files["tracked.yaml"] = files["tracked.yaml"].replace('"none"', password)
        if number:
            place, encoding = random.choice([*PLACES]), random.choice([*ENCODINGS])
            use = _use(place, f"user-{number}", password, encoding)
            files[f"user-{number}.yaml"] = use
            optional = _use(place, f"extra-{number}", password, encoding)
            files[f"extra-{number}.yaml"] = (
                f"{{{{- if .Values.extra }}}}\n{optional}{{{{- end }}}}\n"
            )
        releases.append({**files, "web.yaml": web(number, annotations)})
    return releases


def _use(place, name, password, encoding):
    expression = ENCODINGS[encoding].replace("{}", password)
    return PLACES[place].replace("{name}", name).replace("{value}", f"{{{{ {expression} }}}}")
