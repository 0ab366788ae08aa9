#!/bin/bash
# A user expects: if upstream moves its patches to `patches`, the one that they unlisted stays unlisted, and their
# own stays. That holds for `update` and for `git merge`.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
check() {
  kustomize build app > "$W/built" 2>> "$W/out" || fault "$1: the package does not build"
  grep -q 'zone: own' "$W/built" && grep -q 'size: large' "$W/built" || fault "$1: a patch is lost"
  ! grep -q proxy "$W/built" || fault "$1: the unlisted patch is deployed"
  has app/kustomization.yaml '^- path: zone.yaml # ours$'
}
upstream; cd app/deploy
map web 'size: small' > web.yaml; map web 'proxy: strict' > proxy.yaml; map web 'size: large' > size.yaml
printf 'resources:\n- web.yaml\npatchesStrategicMerge:\n- proxy.yaml\n- size.yaml\n' > kustomization.yaml; release v1.0.0
printf 'resources:\n- web.yaml\npatches:\n- path: proxy.yaml\n- path: size.yaml\n' > kustomization.yaml; release v1.0.1
cd "$W"; get_with_driver v1.0.0
git switch -qc update; quietly update app@v1.0.1 --commit; git switch -q main
map web 'zone: own' > app/zone.yaml; sed -i /proxy/d app/kustomization.yaml; echo '- zone.yaml # ours' >> app/kustomization.yaml; save ours
must update app@v1.0.1
clean || fault "the update needs a review"
says 'list patchesStrategicMerge → patches'; says 'patches .*zone.yaml'
check update
quietly undo app; [ -z "$(git status --porcelain)" ] || fault "undo leaves a change"
# The driver cannot read the own patch, whose content decides whether it may change lists.
record git merge --no-edit update || { record $PKG resolve && record git commit --no-edit; } || fault "resolve asks"
check "git merge"
exit 0
