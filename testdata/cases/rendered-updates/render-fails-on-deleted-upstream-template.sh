#!/bin/bash
# A user expects: a chart's template that the copy lacks does not stop `update --render`.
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
cm() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\ndata:\n  size: %s\n' $1 > app/deploy/a.yaml; }
trigger && { mkdir -p app/deploy/chart/templates; printf 'apiVersion: v2\nname: c\nversion: 1.0.0\n' > app/deploy/chart/Chart.yaml; printf '{{- if .Values.on -}}\napiVersion: v1\nkind: ConfigMap\n{{- end }}\n' > app/deploy/chart/templates/a.yaml; }
cm small; release v1.0.0; cm large; release v1.1.0
team; must get $U@v1.0.0 app; rm -rf app/chart; echo chart/ > app/.krmignore
printf 'pipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/set-annotations:v0.1.4\n    configMap:\n      owner: us\n' >> app/Kptfile; must render app; save get
run update app@v1.1.0 --render || fault "the update stops at a file that the copy does not have"
exit 0
