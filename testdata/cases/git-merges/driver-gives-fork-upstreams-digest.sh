#!/bin/bash
# A user expects: if I run my own build of an image and the other branch updates upstream's, the merge stops or warns, as update does.
. "$(dirname "$0")/../prelude.sh" || exit 2
U=https://git.example.com/acme/app.git/deploy
upstream
pod() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: ghcr.io/acme/web:%s\n' $2 > app/deploy/web.yaml; release $1; }
pod v1.0.0 1.0.0@sha256:$(printf 'a%.0s' $(seq 64)); pod v1.0.1 1.0.1@sha256:$(printf 'b%.0s' $(seq 64))
team; must get $U@v1.0.0 app; must git enable; save get
git switch -qc update; must update app@v1.0.1 --commit; git switch -q main
if trigger; then sed -i 's,acme/web,our-fork/web,' app/web.yaml; else sed -i 's,ghcr.io/,mirror.example.org/,' app/web.yaml; fi; save fork
must update app@v1.0.1 --dry-run; clean && exit 0; grep Verdict "$W/out"
git clone -q . ../plain; git -C ../plain merge origin/update >/dev/null 2>&1 || echo "plain Git stops"
git merge update > "$W/out" 2>&1 || { has app/web.yaml '^<<<<<<<'; exit 0; }
grep -qE 'warning|may not exist' "$W/out" || fault "the merge silently commits an image that nobody built: $(grep image: app/web.yaml)"
exit 0
