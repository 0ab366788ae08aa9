#!/bin/bash
# A user expects: the hook warns that a changed setter has not reached a merged resource, also if git-crypt stores the setters.
# CONTROL=1 leaves the setters in plain text.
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
git init -q app && mkdir app/deploy && ln -s app app.git || die init
release() { git -C app add -A && git -C app commit -qm "$1" && git -C app tag "$1" || die "release $1"; }
U=https://git.example.com/acme/app.git/deploy
cat > app/deploy/Kptfile <<END
apiVersion: kpt.dev/v1
kind: Kptfile
metadata:
  name: app
pipeline:
  mutators:
  - image: gcr.io/kpt-fn/apply-setters:v0.2.0
    configPath: setters.yaml
END
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: setters\n  annotations:\n    config.kubernetes.io/local-config: "true"\ndata:\n  host: db.example\n' > app/deploy/setters.yaml
cm() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\ndata:\n  host: db.example # kpt-set: ${host}\n' $1 > app/deploy/$1.yaml; }
cm web; release v1.0.0; cm worker; release v1.0.1
team; git-crypt init >/dev/null 2>&1 || die git-crypt
[ -n "${CONTROL:-}" ] || echo 'setters.yaml filter=git-crypt diff=git-crypt' > .gitattributes
must get $U@v1.0.0 app; must git enable; save get
git checkout -qb update; must update app@v1.0.1 --render --commit
git checkout -q main; sed -i s/db.example/pg.prod/ app/setters.yaml; must render app; save host
git merge --no-edit update > "$W/out" 2>&1 < /dev/null || die merge
$PKG check >> "$W/out" 2>&1
grep -q pg.prod app/worker.yaml || grep -q warning "$W/out" || fault "worker.yaml keeps upstream's placeholder; neither the hook nor check says so"
exit 0
