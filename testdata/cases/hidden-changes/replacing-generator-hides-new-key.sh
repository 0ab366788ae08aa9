#!/bin/bash
# A user expects: if my overlay replaces upstream's ConfigMap with an edited copy, an update that adds a key is not clean
# while the pod, which reads all keys, never gets it. A patch that hides a new flag in this way stops. Needs kustomize.
# CONTROL=1 leaves out the trigger: the generator merges.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
app() { workload Deployment shop shop:$1; printf '        envFrom:\n        - configMapRef:\n            name: settings\n'; }
settings() { object v1 ConfigMap settings; echo data:; printf '  %s\n' "$@"; }
upstream; cd app; mkdir shop; app 1.0.0 > shop/app.yaml; settings 'MODE: fast' 'API_PATH: /api/v1' > shop/settings.yaml
printf 'resources:\n- app.yaml\n- settings.yaml\n' > shop/kustomization.yaml; release v1.0.0
app 1.0.1 > shop/app.yaml; echo '  QUEUE: jobs' >> shop/settings.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; mkdir prod; behavior=merge; trigger && behavior=replace
printf 'resources:\n- ../shop\nconfigMapGenerator:\n- name: settings\n  behavior: %s\n  literals: [MODE=slow, API_PATH=/api/v1]\n' $behavior > prod/kustomization.yaml; save ours
run update shop@v1.0.1 --fail-on-review; status=$?
trigger && [ $status = 3 ] && exit 0
[ $status = 0 ] || fault "the update fails"
kustomize build prod > "$W/built" || fault "the build fails"
grep -q 'QUEUE: jobs' "$W/built" || fault "clean, but the new key is not deployed"
exit 0
