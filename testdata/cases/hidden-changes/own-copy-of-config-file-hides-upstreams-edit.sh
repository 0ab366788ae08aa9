#!/bin/bash
# A user expects: if my overlay supplies an edited copy of upstream's config file, an update that renames a setting in that file
# is not clean while the new image reads the old name. Needs kustomize.
# CONTROL=1 leaves out the trigger: the team edits the file in the package.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
app() { workload Deployment shop shop:$1; printf '      volumes:\n      - name: settings\n        configMap:\n          name: settings\n'; }
file() { printf 'mode: %s\nlisten: 0.0.0.0:8080\nretention: 30d\n%s\n' "$@"; }
settings() { object v1 ConfigMap settings; printf 'data:\n  shop.yaml: |\n'; file "$@" | sed 's/^/    /'; }
upstream; cd app; mkdir shop; app 1.0.0 > shop/app.yaml; settings fast 'storage: files' > shop/settings.yaml
printf 'resources:\n- app.yaml\n- settings.yaml\n' > shop/kustomization.yaml; release v1.0.0
app 1.0.1 > shop/app.yaml; settings fast 'store: {kind: files}' > shop/settings.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; mkdir prod; printf 'resources:\n- ../shop\n' > prod/kustomization.yaml
if trigger; then
  file slow 'storage: files' > prod/shop.yaml
  printf 'configMapGenerator:\n- name: settings\n  behavior: merge\n  files: [shop.yaml]\n' >> prod/kustomization.yaml
else sed -i s/fast/slow/ shop/settings.yaml; fi; save ours
run update shop@v1.0.1 --fail-on-review; status=$?
trigger && [ $status = 3 ] && exit 0
[ $status = 0 ] || fault "the update fails"
kustomize build prod > "$W/built" || fault "the build fails"
grep -q 'mode: slow' "$W/built" || fault "the edit is lost"
grep -q 'store:' "$W/built" || fault "clean, but the new image gets the old name of the setting"
exit 0
