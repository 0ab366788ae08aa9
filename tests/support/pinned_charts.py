"""A forked chart whose next version raises two images, for the tests of `held-image`."""

import json

from tests.support.team_files import helm_release

VALUES = """\
image:
  repository: example.com/web
  tag: ""
exporter:
  enabled: false
  image: example.com/exporter:{exporter}
"""


TEMPLATE = """\
apiVersion: v1
kind: Pod
metadata:
  name: web
spec:
  containers:
  - name: web
    image: "{{ .Values.image.repository }}:v{{ .Values.image.tag | default .Chart.AppVersion }}"
  {{- if .Values.exporter.enabled }}
  - name: exporter
    image: {{ .Values.exporter.image }}
  {{- end }}
"""


def chart(app, exporter):
    return {
        "Chart.yaml": f"apiVersion: v2\nname: web\nversion: 1.0.0\nappVersion: {app}\n",
        "values.yaml": VALUES.format(exporter=exporter),
        "templates/web.yaml": TEMPLATE,
    }


def held(site, local):
    site.prepare(chart("2.1.0", "0.5"), chart("2.1.4", "0.6"), local)
    reasons = site.report()["verdict"]["reasons"]
    return [(r["file"], r["message"]) for r in reasons if r["name"] == "held-image"]


def release_with(**values):
    return {"apps/web.yaml": helm_release(f"values: {json.dumps(values)}", "./base")}


def pin_beside_mirror(fork, metadata=""):
    """Fork v1.0.0 with its tag and a mirror. metadata: further lines in the template."""
    template = {"templates/web.yaml": TEMPLATE.replace("spec:\n", f"{metadata}spec:\n")}
    fork.release(chart("2.1.0", "0.5") | template, "v1.0.0")
    fork.release(chart("2.1.4", "0.5") | template, "v1.0.1")
    values = chart("2.1.0", "0.5")["values.yaml"].replace('""', "2.1.0")
    fork.get("v1.0.0", {"values.yaml": values.replace("example.com/web", "mirror.example/web")})
