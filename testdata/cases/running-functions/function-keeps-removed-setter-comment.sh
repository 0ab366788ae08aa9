#!/bin/bash
# A user expects: if upstream removes a kpt-set comment and changes the value, the value survives the render that follows the function.
. "$(dirname "$0")/../prelude.sh" || exit 2
U=https://git.example.com/acme/app.git/deploy
upstream
need kpt
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configMap:\n      tag: 1.0.0\n' > app/deploy/Kptfile
pod() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: example.org/web:%s\n' "$1" > app/deploy/web.yaml; }
pod '1.0.0 # kpt-set: example.org/web:${tag}'; release v1.0.0; pod 1.0.1; release v1.0.1
team; must get $U@v1.0.0 app; save get
if trigger; then kpt fn eval app --exec "$PKG fn" --truncate-output=false -- ref=v1.0.1 > "$W/out" 2>&1 || die kpt; else must update app@v1.0.1; fi
clean || { needs_review not-applied; exit 0; }
$PKG render app >> "$W/out" 2>&1 || die render
grep -q web:1.0.1 app/web.yaml || fault "kpt put the removed comment back, so the render undoes a clean update: $(grep image: app/web.yaml)"
exit 0
