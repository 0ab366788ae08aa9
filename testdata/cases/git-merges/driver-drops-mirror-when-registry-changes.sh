#!/bin/bash
# A user expects: a rebase keeps my registry mirror, or asks, if the update moved the image to a different registry.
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
export GIT_EDITOR=true; U=https://git.example.com/acme/app.git/deploy
git init -q app && mkdir app/deploy && ln -s app app.git || die init
release() { git -C app add -A && git -C app commit -qm "$1" && git -C app tag "$1" || die "release $1"; }
pod() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: %s\n' $1 > app/deploy/web.yaml; }
pod gcr.io/acme/web:1.0.0; release v1.0.0
if trigger; then pod ghcr.io/acme/web:1.1.0; else pod gcr.io/acme/web:1.1.0; fi; release v1.1.0
team; must get $U@v1.0.0 app; must git enable; save get
git switch -qc mirror; sed -i 's,gcr.io/,mirror.example.org/,' app/web.yaml; save mirror
git switch -q main; must update app@v1.1.0 --commit; git switch -q mirror
git clone -q . ../plain; git -C ../plain rebase origin/main >/dev/null 2>&1 || echo "plain Git stops"
git rebase main > "$W/out" 2>&1 || exit 0
grep -q warning "$W/out" && exit 0
grep -q mirror.example.org app/web.yaml || fault "the mirror is lost without a question or warning: $(grep image: app/web.yaml)"
exit 0
