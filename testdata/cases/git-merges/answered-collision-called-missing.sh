#!/bin/bash
# A user expects: if they take v2 but hold the image at v1, merge a branch with v3, and answer the question with their image,
# the hook does not say that changes without a collision are missing, and its advice does not replace that image.
# CONTROL=1 leaves out the trigger.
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
web() { printf "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n  labels:\n    version: $1\nspec:\n  replicas: 1\n  template:\n    spec:\n      containers:\n        - name: web\n          image: shop/web:$1\n"; }
upstream; for v in v1 v2 v3; do web $v > app/deploy/web.yaml; release $v; done; get v1
git switch -qc colleague; $PKG update app@v3 --commit > "$W/log" 2>&1 || die update
git switch -q main; $PKG update app@v2 --commit > "$W/log" 2>&1 || die update
if trigger; then image=shop/web:v1; else image=shop/web:v2-fixed; fi
sed -i "s#shop/web:v2#$image#" app/web.yaml; save "Hold the image"
run git merge --no-edit colleague; answer l; run git commit --no-edit
git grep -q "image: $image" HEAD -- app/web.yaml || fault "the merge lost the image"
words=$(sed -n 's/.*lacks changes.*`pkgupdate \(update[^`]*\)`.*/\1/p' "$W/out")
[ -z "$words" ] || run $PKG $words
grep -q "image: $image" app/web.yaml || fault "the hook's advice replaced the image that was just chosen"
