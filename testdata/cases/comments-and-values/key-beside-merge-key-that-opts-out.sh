#!/bin/bash
# A user expects: I gave one workload its own `nodeSelector` and no `tolerations` beside `<<: *defaults`. Neither is a copy of
# the default, so what upstream adds to the defaults stays out of them, and stops nothing. Needs helm.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
publish() { printf 'apiVersion: v2\nname: shop\nversion: %s\n' $1 > shop/Chart.yaml
  printf 'defaults: &defaults\n  tolerations:\n  - key: spot\n%b  nodeSelector:\n    pool: spot\n%bworker:\n  <<: *defaults\napi:\n  <<: *defaults\n' "${2:-}" "${3:-}" > shop/values.yaml; release v$1; }
upstream; cd app; mkdir -p shop/templates
{ object v1 ConfigMap places; printf 'data:\n  api: {{ toJson .Values.api | squote }}\n  worker: {{ toJson .Values.worker | squote }}\n'; } > shop/templates/places.yaml
publish 1.0.0; publish 1.0.1 '  - key: arm\n' '    chip: arm\n'
cd "$W"; team; must get "$U/app.git/shop@v1.0.0" shop; printf '  tolerations: []\n  nodeSelector:\n    team: billing\n' >> shop/values.yaml; save ours
run update shop@v1.0.1 --fail-on-review; status=$?
helm template x shop > "$W/built" || fault "it does not render"
grep ' api:' "$W/built" | grep -q 'arm\|spot' && fault "a default reached the workload that opted out"
grep ' worker:' "$W/built" | grep -q arm || fault "upstream's default is missing"
[ $status = 0 ] || fault "the update stops"
exit 0
