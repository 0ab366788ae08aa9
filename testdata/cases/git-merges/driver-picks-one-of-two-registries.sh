#!/bin/bash
# A user expects: if two people move one image to different registries, the merge stops.
. "$(dirname "$0")/../prelude.sh" || exit 2
U=https://git.example.com/acme/app.git/deploy
upstream
printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: ghcr.io/acme/web:1.0.0\n' > app/deploy/web.yaml; release v1.0.0
team; must get $U@v1.0.0 app; must git enable; save get
git switch -qc ben; if trigger; then sed -i 's,ghcr.io/,harbor.example.org/,' app/web.yaml; else sed -i 's,acme/web,ben/site,' app/web.yaml; fi; save ben
git switch -q main; sed -i 's,ghcr.io/,nexus.example.org/,' app/web.yaml; save anna
git clone -q . ../plain; git -C ../plain merge origin/ben >/dev/null 2>&1 || echo "plain Git stops"
git merge ben > "$W/out" 2>&1 || { has app/web.yaml '^<<<<<<<'; exit 0; }
grep -q warning "$W/out" || fault "Ben's registry is lost without a question or warning: $(grep image: app/web.yaml)"
exit 0
