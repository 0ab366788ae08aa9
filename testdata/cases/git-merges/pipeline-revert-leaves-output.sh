#!/bin/bash
# A user expects: if a change of the pipeline is undone after an update, and upstream's new resource stays in the
# other namespace, Git's output, the commit or `check` says so, as after a merge or rebase.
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
upstream; map web 'a: b' > app/deploy/web.yaml; release v1; trigger && map cache 'a: b' > app/deploy/cache.yaml; map web 'a: c' > app/deploy/web.yaml; release v2; get v1
printf 'pipeline:\n  mutators:\n    - image: gcr.io/kpt-fn/set-namespace:v0.4.1\n      configMap:\n        namespace: old\n' >> app/Kptfile
render() { $PKG render app > "$W/log" 2>&1 || die render; }
update() { $PKG update app@v2 --render --commit > "$W/log" 2>&1 || die update; }
move() { sed -i 's/namespace: old/namespace: new/' app/Kptfile; render; }
render; save render
move; save move; update; run git revert --no-edit HEAD~1 || die revert; stray=new
run $PKG check
! git grep -q "namespace: $stray" HEAD -- app || grep -q render "$W/out" || fault "cache.yaml stays in the namespace $stray, and nothing says so"
