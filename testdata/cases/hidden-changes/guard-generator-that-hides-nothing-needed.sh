#!/bin/bash
# A user expects: these stay clean. My generator sets one value that upstream changes too; it supplies a config file that shares
# no line with upstream's example; and I deleted a ConfigMap that nothing replaces. Needs kustomize.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
app() { workload Deployment shop shop:$1; printf '        envFrom:\n        - configMapRef:\n            name: settings\n'; }
settings() { object v1 ConfigMap settings; echo data:; printf '  %s\n' "$@"; }
example() { object v1 ConfigMap example; printf 'data:\n  routes.txt: |\n    hello %s\n    goodbye world\n' $1; }
upstream; cd app; mkdir shop; publish() { app $1 > shop/app.yaml; settings "LEVEL: $2" 'API_PATH: /api/v1' > shop/settings.yaml; example $2 > shop/example.yaml
  { object v1 ConfigMap demo; printf 'data:\n  level: %s\n' $2; } > shop/demo.yaml; release v$1; }
printf 'resources:\n- app.yaml\n- settings.yaml\n- example.yaml\n- demo.yaml\n' > shop/kustomization.yaml; publish 1.0.0 debug; publish 1.0.1 info
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; rm shop/demo.yaml; sed -i /demo/d shop/kustomization.yaml; mkdir prod; printf 'billing ledger\norders warehouse\n' > prod/routes.txt
printf 'resources:\n- ../shop\nconfigMapGenerator:\n- name: settings\n  behavior: merge\n  literals: [LEVEL=error]\n- name: example\n  behavior: replace\n  files: [routes.txt]\n' > prod/kustomization.yaml; save ours
run update shop@v1.0.1 --fail-on-review || fault "the update stops"
kustomize build prod > "$W/built" || fault "the build fails"
grep -q 'LEVEL: error' "$W/built" && grep -q shop:1.0.1 "$W/built" || fault "the value or the image is wrong"
exit 0
