#!/bin/bash
# A user expects: if I generate upstream's ConfigMap from an env file instead, an update that changes its keys is not clean
# while the new image runs with the old settings. The same copy as a manifest in my overlay gets a review. Needs kustomize.
# CONTROL=1 leaves out the trigger: the team edits the ConfigMap in place.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
app() { workload Deployment shop shop:$1; printf '        envFrom:\n        - configMapRef:\n            name: settings\n'; }
settings() { object v1 ConfigMap settings; echo data:; printf '  %s\n' "$@"; }
upstream; cd app; mkdir shop; app 1.0.0 > shop/app.yaml; settings 'MODE: fast' 'API_PATH: /api/v1' > shop/settings.yaml
printf 'resources:\n- app.yaml\n- settings.yaml\n' > shop/kustomization.yaml; release v1.0.0
app 1.0.1 > shop/app.yaml; settings 'MODE: fast' 'API_PATH: /api/v2' 'QUEUE: jobs' > shop/settings.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop
if trigger; then
  rm shop/settings.yaml; printf 'MODE=slow\nAPI_PATH=/api/v1\n' > shop/settings.env
  printf 'resources:\n- app.yaml\nconfigMapGenerator:\n- name: settings\n  envs: [settings.env]\n' > shop/kustomization.yaml
else sed -i s/fast/slow/ shop/settings.yaml; fi; save ours
run update shop@v1.0.1 --fail-on-review; status=$?
trigger && [ $status = 3 ] && exit 0
[ $status = 0 ] || fault "the update fails"
kustomize build shop > "$W/built" || fault "the build fails"
grep -q 'MODE: slow' "$W/built" || fault "the edit is lost"
grep -q /api/v2 "$W/built" && grep -q 'QUEUE: jobs' "$W/built" || fault "clean, but the new image gets the old settings"
exit 0
