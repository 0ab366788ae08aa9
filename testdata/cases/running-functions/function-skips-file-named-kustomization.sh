#!/bin/bash
# A user expects: the function updates a file named Kustomization, which kpt does not pass, or asks for a review.
. "$(dirname "$0")/../prelude.sh" || exit 2
U=https://git.example.com/acme/app.git/deploy
upstream
need kpt
K=kustomization.yaml; trigger && K=Kustomization
printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: example.org/web\n' > app/deploy/web.yaml
tag() { printf 'apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nmetadata:\n  name: web\nresources:\n- web.yaml\nimages:\n- name: example.org/web\n  newTag: %s\n' $1 > app/deploy/$K; release v$1; }
tag 1.0.0; tag 1.0.1
team; must get $U@v1.0.0 app; save get
kpt fn eval app --exec "$PKG fn" --truncate-output=false -- ref=v1.0.1 > "$W/out" 2>&1 || die kpt
clean || { needs_review not-applied; exit 0; }
save function; $PKG update app >> "$W/out" 2>&1
grep -q 1.0.1 app/$K || fault "the verdict is clean, the lock is at v1.0.1, and neither the function nor a later update brings the new tag"
exit 0
