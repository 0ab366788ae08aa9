#!/bin/bash
# A user expects: `render` warns if it takes an image out of the mirror.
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
git init -q app && mkdir app/deploy && ln -s app app.git || die init
release() { git -C app add -A && git -C app commit -qm "$1" && git -C app tag "$1" || die "release $1"; }
U=https://git.example.com/acme/app.git/deploy
deployment() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels: {app: %s}\n  template:\n    metadata:\n      labels: {app: %s}\n    spec:\n      containers:\n      - name: main\n        image: %b\n' $1 $1 $1 "$2"; }
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configMap:\n      %b\n' "$1" > app/deploy/Kptfile; }
export GIT_EDITOR=true
mkdir -p c/templates repo; printf 'apiVersion: v2\nname: c\nversion: 1.0.0\n' > c/Chart.yaml
serve() { helm repo index repo; python3 -u -m http.server 0 --bind 127.0.0.1 -d "$W/repo" > log 2>&1 & S=$!
  for _ in $(seq 100); do port=$(sed -n "s/.* port \([0-9]*\).*/\1/p" log); [ -n "$port" ] && break; sleep 0.2; done; R=http://127.0.0.1:$port; }
kptfile "tag: 1.0.0"; deployment web 'quay.io/acme/web:1.0.0 # kpt-set: quay.io/acme/web:${tag}' > app/deploy/web.yaml; release v1.0.0
deployment db db:1 > app/deploy/db.yaml; release v1.0.1
team; printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\ncustomize:\n  registries: {quay.io: mirror.example.com}\n' > pkgupdate.yaml; save rule
must get $U@v1.0.0 app; save get; trigger && must render app
grep -q 'image: quay.io' app/web.yaml && ! grep -qi warning ../out && fault "the image left the mirror without a warning"
exit 0
