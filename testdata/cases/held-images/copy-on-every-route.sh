#!/bin/bash
# A user expects: an update, the KRM function, a Git merge and a rebase all report a copy that keeps the old image.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kpt
upstream
for version in 1.0.0 1.0.1; do deployment web example.org/web:$version > app/deploy/web.yaml; release v$version; done
get_with_driver v1.0.0
git checkout -q -b update; must update app@v1.0.1 --commit; git checkout -q main
deployment web-eu example.org/web:1.0.0 > app/eu.yaml; save copy; git branch copy
reported() { says 'held.image'; says 'web-eu'; says 'set the image to'; }

must update app@v1.0.1 --dry-run; reported
kpt fn eval app --exec "$PKG fn" --truncate-output=false -- ref=v1.0.1 mode=plan > "$W/out" 2>&1; reported
git reset -q --hard; mv "$W/app" "$W/gone"  # the hook fetches nothing
: > "$W/out"; record git merge update || fault "the merge is blocked"; reported
git checkout -q copy; : > "$W/out"; record git rebase update || fault "the rebase is blocked"; reported
