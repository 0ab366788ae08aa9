#!/bin/bash
# What must hold: a release gains a schema that requires a number and a key of a certain form. The HelmRelease takes
# exactly those from a variable and from a Secret. The update is clean, though no invented text would pass that schema. Needs helm.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
chart() { printf 'apiVersion: v2\nname: notes\nversion: %s\n' $1 > notes/Chart.yaml; }
catalog; mkdir -p notes/templates; echo 'level: info' > notes/values.yaml; chart 1.0.0
{ object v1 ConfigMap notes; printf 'data:\n  level: {{ .Values.level }}\n  port: {{ .Values.port | quote }}\n  key: {{ .Values.key | quote }}\n'; } > notes/templates/config.yaml; release v1.0.0
echo '{"type": "object", "required": ["port", "key"], "properties": {"port": {"type": "integer"}, "key": {"type": "string", "pattern": "^[0-9a-f]{16}$"}}}' > notes/values.schema.json; chart 1.0.1; release v1.0.1
team; mkdir charts; quietly get "$URL/notes@v1.0.0" charts/notes
{ helmrelease notes charts/notes; printf '  values:\n    port: ${NOTES_PORT}\n  valuesFrom:\n  - kind: Secret\n    name: notes-login\n    valuesKey: key\n    targetPath: key\n'; } > release.yaml; save start
record $PKG update charts/notes@v1.0.1 --fail-on-review || fault "the update stops, although the team sets both values"
helm template notes charts/notes --set port=8080,key=00112233445566ab > /dev/null || fault "the chart does not render"
exit 0
