#!/bin/bash
# A user expects: a subpackage's missing render is reported once.
set -u
: "${PKG:?set PKG to the command}"
W=$(mktemp -d) || exit 2; S=; trap '[ -z "$S" ] || kill $S 2>/dev/null; rm -rf "$W"' EXIT; cd "$W" || exit 2
export HOME=$W/home XDG_CACHE_HOME=$W/cache GIT_CONFIG_GLOBAL=$W/gitconfig GIT_CONFIG_NOSYSTEM=1 no_proxy=127.0.0.1 PKGUPDATE_LOOK_UP_RELEASES=false PKGUPDATE_PAGER=cat PAGER=cat NO_COLOR=1 BROWSER=true; mkdir home
printf '[user]\nname=Team\nemail=team@example.org\n[init]\ndefaultBranch=main\n[uploadpack]\nallowFilter=true\nallowAnySHA1InWant=true\n[url "file://%s/"]\ninsteadOf=https://git.example.com/acme/\n' "$W" > gitconfig
die() { echo "set-up failed: $*"; exit 2; }
fault() { cat "$W/out" 2>/dev/null; echo "FAULT: $*"; exit 1; }
save() { git add -A && git commit -q --allow-empty -m "$1" || die "commit $1"; }
team() { git init -q team && cd team || die init; }
run() { $PKG "$@" > "$W/out" 2>&1; }
must() { run "$@" || { cat "$W/out"; die "$*"; }; }
clean() { grep -q 'Verdict: clean' "$W/out"; }
git init -q app && mkdir app/deploy && ln -s app app.git || die init
release() { git -C app add -A && git -C app commit -qm "$1" && git -C app tag "$1" || die "release $1"; }
U=https://git.example.com/acme/app.git/deploy
K='apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: %s\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configMap:\n      %s: example\n'; mkdir app/deploy/db
printf "$K" app project > app/deploy/Kptfile; printf "$K" db size > app/deploy/db/Kptfile
C='apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\ndata:\n  x: example # kpt-set: ${%s}\n'
printf "$C" web project > app/deploy/web.yaml; printf "$C" db size > app/deploy/db/db.yaml; release v1.0.0
team; must get $U@v1.0.0 app; must git enable; must render app; save get
git switch -qc ben; printf "$C" db2 size > app/db/db2.yaml; echo '  b: c' >> app/web.yaml; save add; git switch -q main
sed -i s/example/new/ app/db/Kptfile; must render app; printf "$C" web2 project > app/web2.yaml; save size
git merge ben > "$W/out" 2>&1; $PKG check
[ $(grep -c db2.yaml: "$W/out") -lt 2 ] || fault "one warning is printed twice"
cat $W/out
