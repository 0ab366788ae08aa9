#!/bin/bash
# A user expects: if an update breaks an overlay, the Markdown report does not quote its encrypted patch.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
upstream; printf 'resources:\n- web.yaml\n' > app/deploy/kustomization.yaml
map web 'size: small' > app/deploy/web.yaml; release v1.0.0
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n' > app/deploy/web.yaml; release v1.0.1
get v1.0.0; mkdir prod; trigger && encrypt prod/patch.yaml
printf 'resources:\n- ../app\npatches:\n- path: patch.yaml\n  target: {name: web}\n' > prod/kustomization.yaml
echo '- {op: add, path: /data/wrenfield, value: "on"}' > prod/patch.yaml; save overlay
run update app@v1.0.1 --dry-run --format markdown
says 'missing path'
trigger && grep -q wrenfield "$W/out" && fault "the report quotes the encrypted patch"
exit 0
