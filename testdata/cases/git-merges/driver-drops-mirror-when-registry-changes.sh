#!/bin/bash
# A user expects: a rebase keeps my registry mirror, or asks, if the update moved the image to a different registry.
. "$(dirname "$0")/../prelude.sh" || exit 2
U=https://git.example.com/acme/app.git/deploy
upstream
pod() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: %s\n' $1 > app/deploy/web.yaml; }
pod gcr.io/acme/web:1.0.0; release v1.0.0
if trigger; then pod ghcr.io/acme/web:1.1.0; else pod gcr.io/acme/web:1.1.0; fi; release v1.1.0
team; must get $U@v1.0.0 app; must git enable; save get
git switch -qc mirror; sed -i 's,gcr.io/,mirror.example.org/,' app/web.yaml; save mirror
git switch -q main; must update app@v1.1.0 --commit; git switch -q mirror
git clone -q . ../plain; git -C ../plain rebase origin/main >/dev/null 2>&1 || echo "plain Git stops"
git rebase main > "$W/out" 2>&1 || { has app/web.yaml '^<<<<<<<'; exit 0; }
grep -q warning "$W/out" && exit 0
grep -q mirror.example.org app/web.yaml || fault "the mirror is lost without a question or warning: $(grep image: app/web.yaml)"
exit 0
