#!/bin/bash
# A user expects: picking an overlay edit to a release branch with an older version warns of no update.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
upstream
deployment() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  selector:\n    matchLabels: {app: web}\n  template:\n    metadata:\n      labels: {app: web}\n    spec:\n      containers:\n      - name: web\n        image: example.org/web:%s\n' $1; }
deployment 1.0.0 > app/deploy/web.yaml
echo 'resources: [web.yaml]' > app/deploy/kustomization.yaml
release v1.0.0
deployment 1.1.0 > app/deploy/web.yaml
printf 'apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata:\n  name: data\nspec:\n  accessModes: [ReadWriteOnce]\n' > app/deploy/data.yaml
echo 'resources: [web.yaml, data.yaml]' > app/deploy/kustomization.yaml
release v1.1.0
get_with_driver v1.0.0
mkdir prod && echo 'resources: [../app]' > prod/kustomization.yaml && save overlay
git branch release
quietly update app@v1.1.0 --commit
echo 'commonAnnotations: {team: x}' >> prod/kustomization.yaml; save annotation
git switch -q release
record git cherry-pick main || fault "the pick is blocked"
! grep -q warning "$W/out" || fault "the pick changes only an annotation, but warns"
