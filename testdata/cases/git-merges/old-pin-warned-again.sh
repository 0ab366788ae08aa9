#!/bin/bash
# A user expects: a pin that the update already reported is not reported again for an unrelated overlay edit.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
upstream
deployment() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  selector:\n    matchLabels: {app: web}\n  template:\n    metadata:\n      labels: {app: web}\n    spec:\n      containers:\n      - name: web\n        image: example.org/web:%s\n' $1; }
deployment 1.0.0 > app/deploy/web.yaml
echo 'resources: [web.yaml]' > app/deploy/kustomization.yaml
release v1.0.0
deployment 1.1.0 > app/deploy/web.yaml
release v1.1.0
get_with_driver v1.0.0
mkdir prod && printf 'resources: [../app]\nimages: [{name: example.org/web, newTag: 1.0.0}]\n' > prod/kustomization.yaml
cp -r prod staging && save overlays
git branch feature
must update app@v1.1.0 --commit; says held-image
git switch -q feature; echo 'commonAnnotations: {team: x}' >> prod/kustomization.yaml; save annotation
: > "$W/out"; record git rebase main || fault "the rebase is blocked"
! grep -q held-image "$W/out" || fault "the merge did not cause this"
git branch annotation ORIG_HEAD

# quiet BRANCH GIT_COMMAND...: on a copy of the branch, the command succeeds without the warning.
quiet() {
  git switch -qC trial "$1" && shift && : > "$W/out"
  record git "$@" || fault "git $* is blocked"
  ! grep -q held-image "$W/out" || fault "git $* did not cause this"
}
quiet annotation merge main
quiet annotation cherry-pick main
quiet main merge annotation
quiet main rebase annotation

# A pin that the update could not see is reported, also beside an old one.
git switch -qC trial annotation
sed -i 's/newTag: 1.0.0/newTag: 0.9.0/' staging/kustomization.yaml; save pin
record git merge main || fault "the merge is blocked"
says 'held-image.*staging'
! grep -q 'held-image.*prod' "$W/out" || fault "the old pin is reported too"
