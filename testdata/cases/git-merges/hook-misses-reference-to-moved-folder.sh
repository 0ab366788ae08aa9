#!/bin/bash
# A user expects: if both branches changed a package, the hook prints the warnings that `update` gives
# for the same result. Here the update moves a folder that a colleague's new file names.
# CONTROL=1 leaves out the trigger: that file is a kustomization.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
upstream; cd app; mkdir -p shop/ha; workload Deployment web > shop/web.yaml
workload Deployment spare > shop/ha/spare.yaml; printf 'resources:\n- spare.yaml\n' > shop/ha/kustomization.yaml
release v1.0.0
git mv shop/ha shop/high-availability; release v1.0.1
cd "$W"; team; mkdir apps; quietly get "$U/app.git/shop@v1.0.0" apps/shop; quietly git enable; save shop
git switch -q -c update; quietly update apps/shop@v1.0.1; save update
git switch -q main; mkdir deploy; echo '  replicas: 3' >> apps/shop/web.yaml
if trigger; then
    printf 'apiVersion: skaffold/v4beta6\nkind: Config\nmanifests:\n  rawYaml:\n  - apps/shop/ha/spare.yaml\n' > deploy/skaffold.yaml
else
    printf 'resources:\n- ../apps/shop/ha\n' > deploy/kustomization.yaml
fi
save deploy
$PKG update apps/shop@v1.0.1 --dry-run > "$W/log" 2>&1 < /dev/null
grep -q 'deploy/' "$W/log" || { cat "$W/log"; die "update does not report the file"; }
record git merge --no-edit update
[ -d apps/shop/high-availability ] || die "the merge did not run"
grep -qE 'deploy/(skaffold|kustomization)' "$W/out" || fault "the file names a path that is gone, and the hook does not say so"
exit 0
