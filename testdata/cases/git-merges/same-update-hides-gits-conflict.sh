#!/bin/bash
# A user expects: where plain Git stops with a conflict about `privileged: true`, the driver does not put it back
# without a word. I updated to v2 and removed what v2 added; main also took v2. v2 also deleted a comment there.
# CONTROL=1 leaves out the trigger: the driver is off, and Git stops.
. "$(dirname "$0")/../prelude.sh" || exit 2
answer() { echo "\$ resolve" >> "$W/out"; yes "$1" | head -20 | script -qec "$PKG resolve" /dev/null | tr -d '\r' | grep -vx "$1" >> "$W/out"; }
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n        - name: web\n          image: web:%s\n          ports:\n            - containerPort: 80\n          workingDir: /srv\n' "$1"; [ "$1" = 1 ] && echo '          # image: web:latest' || printf '          securityContext:\n            privileged: true\n'; }
upstream; for v in 1 2 3; do web $v > app/deploy/web.yaml; release v$v; done
get_with_driver v1
update() { $PKG update "$@" > "$W/log" 2>&1 || { cat "$W/log"; die update; }; }
git switch -qc mine; update app@v2; sed -i '/securityContext:/d; /privileged:/d' app/web.yaml; save 'Take v2, without privileged'
git switch -q main; update app@v2; save 'The bot updates app'
git switch -q mine; trigger || $PKG git disable > /dev/null || die disable
record git ${OP:-merge main}
trigger || { grep -q CONFLICT "$W/out" && exit 0; }
if grep -q 'pkgupdate resolve' "$W/out"; then answer l; record git commit --no-edit; fi
grep -q 'warning\|\[u\]' "$W/out" && exit 0
! grep -q privileged app/web.yaml || fault "privileged: true is back, without a question or a warning"
