#!/bin/bash
# A user expects: with an Argo CD directory source and no kustomization, no report says that a kustomization may rename what it removes.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; deployment web acme/web:1.0.0 > app/deploy/web.yaml; map old 'a: b' > app/deploy/old.yaml; map placed 'c: d' | perl -pe 's/^data:/  namespace: shop\ndata:/' > app/deploy/placed.yaml; release v1.0.0
rm app/deploy/{old,placed}.yaml; release v1.0.1
get v1.0.0
trigger && printf 'apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata:\n  name: web\nspec:\n  source:\n    repoURL: %s/team.git\n    path: app\n  destination:\n    namespace: web\n' $U > argo.yaml; save deploy
for form in text details markdown; do
  must update app@v1.0.1 --dry-run --format $form; says 'configmap/old'
  says 'kubectl delete --ignore-not-found -n shop configmap/placed'
  grep -qE 'a kustomization may|kustomize build' "$W/out" && fault "the repository has no kustomization"
done
exit 0
