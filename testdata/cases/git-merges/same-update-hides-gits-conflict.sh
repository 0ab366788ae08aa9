#!/bin/bash
# A user expects: where plain Git stops with a conflict about `privileged: true`, the driver does not put it back
# without a word. I updated to v2 and removed what v2 added; main also took v2. v2 also deleted a comment there.
# CONTROL=1 leaves out the trigger: the driver is off, and Git stops.
set -u
: "${PKG:?set PKG to the command}"
W=$(mktemp -d) || exit 2; S=; trap '[ -z "$S" ] || kill $S 2>/dev/null; rm -rf "$W"' EXIT; cd "$W" || exit 2
export HOME=$W/home XDG_CACHE_HOME=$W/cache GIT_CONFIG_GLOBAL=$W/gitconfig GIT_CONFIG_NOSYSTEM=1 GIT_EDITOR=true no_proxy=127.0.0.1 PKGUPDATE_LOOK_UP_RELEASES=false PKGUPDATE_PAGER=cat PAGER=cat NO_COLOR=1 BROWSER=true; mkdir home
printf '[user]\nname=Team\nemail=team@example.org\n[init]\ndefaultBranch=main\n[uploadpack]\nallowFilter=true\nallowAnySHA1InWant=true\n[url "file://%s/"]\ninsteadOf=https://git.example.com/acme/\n' "$W" > gitconfig
U=https://git.example.com/acme
die() { echo "set-up failed: $*"; exit 2; }
fault() { cat "$W/out" 2>/dev/null; echo "FAULT: $*"; exit 1; }
trigger() { [ -z "${CONTROL:-}" ]; }
save() { git add -A && git commit -q --allow-empty -m "$1" || die "commit $1"; }
upstream() { git init -q app && mkdir app/deploy && ln -s app app.git || die init; }
release() { git -C app add -A && git -C app commit -qm "$1" && git -C app tag "$1" || die "release $1"; }
team() { git init -q team && cd team && $PKG git enable > /dev/null || die init; }
get() { team; $PKG get "$U/app.git/deploy@$1" app > "$W/log" 2>&1 || { cat "$W/log"; die get; }; save get; }
map() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\ndata:\n' "$1"; shift; printf '  %s\n' "$@"; }
run() { echo "\$ $*" >> "$W/out"; "$@" >> "$W/out" 2>&1 < /dev/null; }
answer() { echo "\$ resolve" >> "$W/out"; yes "$1" | head -20 | script -qec "$PKG resolve" /dev/null | tr -d '\r' | grep -vx "$1" >> "$W/out"; }
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n        - name: web\n          image: web:%s\n          ports:\n            - containerPort: 80\n          workingDir: /srv\n' "$1"; [ "$1" = 1 ] && echo '          # image: web:latest' || printf '          securityContext:\n            privileged: true\n'; }
upstream; for v in 1 2 3; do web $v > app/deploy/web.yaml; release v$v; done
get v1
update() { $PKG update "$@" > "$W/log" 2>&1 || { cat "$W/log"; die update; }; }
git switch -qc mine; update app@v2; sed -i '/securityContext:/d; /privileged:/d' app/web.yaml; save 'Take v2, without privileged'
git switch -q main; update app@v2; save 'The bot updates app'
git switch -q mine; trigger || $PKG git disable > /dev/null || die disable
run git ${OP:-merge main}
trigger || { grep -q CONFLICT "$W/out" && exit 0; }
if grep -q 'pkgupdate resolve' "$W/out"; then answer l; run git commit --no-edit; fi
grep -q 'warning\|\[u\]' "$W/out" && exit 0
! grep -q privileged app/web.yaml || fault "privileged: true is back, without a question or a warning"
