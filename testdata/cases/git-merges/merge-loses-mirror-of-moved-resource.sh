#!/bin/bash
# A user expects: a registry mirror follows a resource that the other branch moved.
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
pod() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  replicas: 1\n  template:\n    spec:\n      containers:\n      - name: %s\n        image: example.org/%s:1\n' $1 $1 $1; }
{ pod a; echo ---; pod b; } > app/deploy/all.yaml; release v1.0.0
pod a > app/deploy/all.yaml; pod b > app/deploy/b.yaml; release v1.1.0
team; must get $U@v1.0.0 app; must git enable; save get
git switch -qc update; must update app@v1.1.0 --commit; git switch -q main
sed -i s,example.org,mirror.io, app/all.yaml; trigger || sed -i "s/replicas: 1/replicas: 2/" app/all.yaml; save edit
git clone -q . ../plain; git -C ../plain merge origin/update >/dev/null 2>&1 || echo "plain Git stops"
git ${OP:-merge} update > "$W/out" 2>&1; $PKG resolve >> "$W/out" 2>&1
grep -q mirror.io app/b.yaml || fault 'the moved resource lost the edit'
exit 0
