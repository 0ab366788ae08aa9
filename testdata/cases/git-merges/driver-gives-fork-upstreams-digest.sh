#!/bin/bash
# A user expects: if I run my own build of an image and the other branch updates upstream's, the merge stops or warns, as update does.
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
pod() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: ghcr.io/acme/web:%s\n' $2 > app/deploy/web.yaml; release $1; }
pod v1.0.0 1.0.0@sha256:$(printf 'a%.0s' $(seq 64)); pod v1.0.1 1.0.1@sha256:$(printf 'b%.0s' $(seq 64))
team; must get $U@v1.0.0 app; must git enable; save get
git switch -qc update; must update app@v1.0.1 --commit; git switch -q main
if trigger; then sed -i 's,acme/web,our-fork/web,' app/web.yaml; else sed -i 's,ghcr.io/,mirror.example.org/,' app/web.yaml; fi; save fork
must update app@v1.0.1 --dry-run; clean && exit 0; grep Verdict "$W/out"
git clone -q . ../plain; git -C ../plain merge origin/update >/dev/null 2>&1 || echo "plain Git stops"
git merge update > "$W/out" 2>&1 || exit 0
grep -qE 'warning|may not exist' "$W/out" || fault "the merge silently commits an image that nobody built: $(grep image: app/web.yaml)"
exit 0
