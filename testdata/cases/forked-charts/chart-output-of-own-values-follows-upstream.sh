#!/bin/bash
# What must hold: the team switched on an optional resource, and chose a variant of the image by a suffix. A release
# raises the label of that resource and the version in that tag. Both differ from the default output, and need no review. Needs helm.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
catalog; mkdir -p relay/templates
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\nappVersion: %s\n' "$1" "$2" > relay/Chart.yaml
  workload Deployment relay | sed 's#image: .*#image: "{{ .Values.registry }}/relay:{{ .Chart.AppVersion }}{{ .Values.suffix }}"#' > relay/templates/deployment.yaml
  { echo '{{- if .Values.budget }}'; printf 'apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata:\n  name: relay\n  labels:\n    helm.sh/chart: relay-{{ .Chart.Version }}\nspec:\n  maxUnavailable: 1\n  selector:\n    matchLabels:\n      app: relay\n'; echo '{{- end }}'; } > relay/templates/budget.yaml; release v$1; }
printf 'registry: example.org\nsuffix: ""\nbudget: false\n' > relay/values.yaml; chart 1.0.0 3.4.0; chart 1.0.1 3.4.1
team; quietly get "$URL/relay@v1.0.0" relay; save get
printf 'registry: example.org\nsuffix: -slim\nbudget: true\n' > relay/values.yaml; save edit
record $PKG update relay@v1.0.1 --fail-on-review || fault "the update stops"
helm template relay > "$W/built" && grep -q 'relay:3.4.1-slim' "$W/built" && grep -q relay-1.0.1 "$W/built" || fault "the output does not follow upstream"
exit 0
