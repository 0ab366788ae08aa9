#!/bin/bash
# A user expects: I deploy upstream's own small variant, whose generator replaces the base's ConfigMap. If upstream gives only
# its base a new key, that is upstream's choice, and the update is clean. Needs kustomize.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
app() { workload Deployment shop shop:$1; printf '        envFrom:\n        - configMapRef:\n            name: settings\n'; }
upstream; cd app; mkdir -p shop/base shop/small; app 1.0.0 > shop/base/app.yaml
printf 'resources:\n- app.yaml\nconfigMapGenerator:\n- name: settings\n  envs: [settings.env]\n' > shop/base/kustomization.yaml; printf 'MODE=fast\nAPI_PATH=/api/v1\n' > shop/base/settings.env
printf 'resources:\n- ../base\nconfigMapGenerator:\n- name: settings\n  behavior: replace\n  literals: [MODE=slow, API_PATH=/api/v1]\n' > shop/small/kustomization.yaml; release v1.0.0
app 1.0.1 > shop/base/app.yaml; echo SHARDS=8 >> shop/base/settings.env; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; mkdir prod
printf 'resources:\n- ../shop/small\nconfigMapGenerator:\n- name: settings\n  behavior: merge\n  literals: [REGION=north]\n' > prod/kustomization.yaml; save ours
run update shop@v1.0.1 --fail-on-review || fault "the update stops"
kustomize build prod | grep -q shop:1.0.1 || fault "the new image is not deployed"
exit 0
