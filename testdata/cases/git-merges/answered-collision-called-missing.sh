#!/bin/bash
# A user expects: if they take v2 but hold the image at v1, merge a branch with v3, and answer the question with their image,
# the hook does not say that changes without a collision are missing, and its advice does not replace that image.
. "$(dirname "$0")/../prelude.sh" || exit 2
answer() { echo "\$ resolve" >> "$W/out"; yes "$1" | head -20 | script -qec "$PKG resolve" /dev/null | tr -d '\r' | grep -vx "$1" >> "$W/out"; }
web() { printf "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n  labels:\n    version: $1\nspec:\n  replicas: 1\n  template:\n    spec:\n      containers:\n        - name: web\n          image: shop/web:$1\n"; }
upstream; for v in v1 v2 v3; do web $v > app/deploy/web.yaml; release $v; done; get_with_driver v1
git switch -qc colleague; $PKG update app@v3 --commit > "$W/log" 2>&1 || die update
git switch -q main; $PKG update app@v2 --commit > "$W/log" 2>&1 || die update
if trigger; then image=shop/web:v1; else image=shop/web:v2-fixed; fi
sed -i "s#shop/web:v2#$image#" app/web.yaml; save "Hold the image"
record git merge --no-edit colleague; answer l; record git commit --no-edit
git grep -q "image: $image" HEAD -- app/web.yaml || fault "the merge lost the image"
words=$(sed -n 's/.*lacks changes.*`pkgupdate \(update[^`]*\)`.*/\1/p' "$W/out")
[ -z "$words" ] || record $PKG $words
grep -q "image: $image" app/web.yaml || fault "the hook's advice replaced the image that was just chosen"
