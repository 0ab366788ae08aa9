#!/bin/bash
# A user expects: the function asks for a review if upstream changed a manifest that my .krmignore hides from kpt (krm-function.md, Items).
# CONTROL=1 leaves out the trigger.
set -u
: "${PKG:?set PKG to the command}"
W=$(mktemp -d) || exit 2; S=; trap '[ -z "$S" ] || kill $S 2>/dev/null; rm -rf "$W"' EXIT; cd "$W" || exit 2
export HOME=$W/home XDG_CACHE_HOME=$W/cache GIT_CONFIG_GLOBAL=$W/gitconfig GIT_CONFIG_NOSYSTEM=1 no_proxy=127.0.0.1 PKGUPDATE_LOOK_UP_RELEASES=false PKGUPDATE_PAGER=cat PAGER=cat NO_COLOR=1 BROWSER=true; mkdir home
printf '[user]\nname=Team\nemail=team@example.org\n[init]\ndefaultBranch=main\n[uploadpack]\nallowFilter=true\nallowAnySHA1InWant=true\n[url "file://%s/"]\ninsteadOf=https://git.example.com/acme/\n' "$W" > gitconfig
die() { echo "set-up failed: $*"; exit 2; }
fault() { cat "$W/out" 2>/dev/null; echo "FAULT: $*"; exit 1; }
trigger() { [ -z "${CONTROL:-}" ]; }
save() { git add -A && git commit -q --allow-empty -m "$1" || die "commit $1"; }
team() { git init -q team && cd team || die init; }
run() { $PKG "$@" > "$W/out" 2>&1; }
must() { run "$@" || { cat "$W/out"; die "$*"; }; }
clean() { grep -q 'Verdict: clean' "$W/out"; }
export GIT_EDITOR=true; U=https://git.example.com/acme/app.git/deploy
git init -q app && mkdir app/deploy && ln -s app app.git || die init
release() { git -C app add -A && git -C app commit -qm "$1" && git -C app tag "$1" || die "release $1"; }
command -v kpt >/dev/null || die "no kpt"
pod() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: example.org/web:%s\n' $1 > app/deploy/web.yaml; release v$1; }
printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: web\n' > app/deploy/sa.yaml; pod 1.0.0; pod 1.0.1
team; must get $U@v1.0.0 app; trigger && echo web.yaml > app/.krmignore; save get
kpt fn eval app --exec "$PKG fn" --truncate-output=false -- ref=v1.0.1 > "$W/out" 2>&1 || die kpt
clean || exit 0
save function; $PKG update app >> "$W/out" 2>&1
grep -q web:1.0.1 app/web.yaml || fault "the verdict is clean, the lock is at v1.0.1, and neither the function nor a later update brings the new image"
exit 0
