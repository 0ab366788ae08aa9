#!/bin/bash
# A user expects: `render-pending` if a parent's changed setter misses a new field of a subpackage.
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
K='apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: %s\n'; mkdir app/deploy/db
printf "$K"'pipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configPath: setters.yaml\n' app > app/deploy/Kptfile; trigger && printf "$K" db > app/deploy/db/Kptfile
C='apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\ndata:\n  project: example%s\n'
printf "$C" setters '' > app/deploy/setters.yaml; printf "$C" web ' # kpt-set: ${project}' > app/deploy/web.yaml; printf "$C" db ' # kpt-set: ${project}' > app/deploy/db/db.yaml; release v1.0.0
echo '  backupProject: example # kpt-set: ${project}' >> app/deploy/db/db.yaml; release v1.1.0
team; must get $U@v1.0.0 app; must git enable; sed -i s/example/old/ app/setters.yaml; must render app; save get
git switch -qc ben; must update app@v1.1.0 --render --commit; git switch -q main
sed -i s/old/new/ app/setters.yaml; must render app; save project
git clone -q . ../plain; git -C ../plain merge origin/ben >/dev/null 2>&1 || echo "plain Git stops"
git merge ben > "$W/out" 2>&1 || exit 0; $PKG check >> "$W/out" 2>&1
grep -q render "$W/out" && exit 0
grep ': old' app/db/db.yaml && fault "the new field has the old project, without a warning"
exit 0
