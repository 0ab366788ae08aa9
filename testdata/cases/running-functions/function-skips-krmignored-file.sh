#!/bin/bash
# A user expects: the function asks for a review if upstream changed a manifest that my .krmignore hides from kpt (krm-function.md, Items).
. "$(dirname "$0")/../prelude.sh" || exit 2
U=https://git.example.com/acme/app.git/deploy
upstream
need kpt
pod() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: example.org/web:%s\n' $1 > app/deploy/web.yaml; release v$1; }
printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: web\n' > app/deploy/sa.yaml; pod 1.0.0; pod 1.0.1
team; must get $U@v1.0.0 app; trigger && echo web.yaml > app/.krmignore; save get
kpt fn eval app --exec "$PKG fn" --truncate-output=false -- ref=v1.0.1 > "$W/out" 2>&1 || die kpt
clean || { needs_review not-applied; exit 0; }
save function; $PKG update app >> "$W/out" 2>&1
grep -q web:1.0.1 app/web.yaml || fault "the verdict is clean, the lock is at v1.0.1, and neither the function nor a later update brings the new image"
exit 0
