#!/bin/bash
# A user expects: `--keep-local` applies a change that is far from the edited line of a template, or asks for a review.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; mkdir app/deploy/templates
printf 'apiVersion: v2\nname: web\nversion: 1.0.0\n' > app/deploy/Chart.yaml
chart() {
  printf 'enabled: true\n%s: small\n' "$1" > app/deploy/values.yaml
  { echo '{{- if .Values.enabled }}'; map web 'log: info' 'a: a' 'b: b' 'c: c' 'd: d' "tier: {{ .Values.$1 }}"; echo '{{- end }}'; } > app/deploy/templates/web.yaml
}
chart size; release v1.0.0; chart flavor; release v1.0.1
get v1.0.0; trigger && perl -pi -e 's/info/warn/' app/templates/web.yaml; save edit
must update app@v1.0.1 --keep-local; has app/values.yaml flavor
clean && has app/templates/web.yaml Values.flavor
exit 0
