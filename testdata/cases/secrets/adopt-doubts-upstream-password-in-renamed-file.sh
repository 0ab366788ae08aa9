#!/bin/bash
# A user expects: upstream's example password is public, also in a renamed file.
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
export GIT_EDITOR=true
mkdir -p c/templates repo; printf 'apiVersion: v2\nname: c\nversion: 1.0.0\n' > c/Chart.yaml
serve() { helm repo index repo; python3 -u -m http.server 0 --bind 127.0.0.1 -d "$W/repo" > log 2>&1 & S=$!
  for _ in $(seq 100); do port=$(sed -n "s/.* port \([0-9]*\).*/\1/p" log); [ -n "$port" ] && break; sleep 0.2; done; R=http://127.0.0.1:$port; }
sec() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  password: change-me\n'; }
sec > app/deploy/secret.yaml; deployment web 'web:1\n        env:\n        - name: DB_PASSWORD\n          value: example-pw' > app/deploy/web.yaml;  deployment db db:1 > app/deploy/db.yaml; release v1.0.0; team; save s
cp -r ../app/deploy app; trigger && mv app/web.yaml app/deployment.yaml; must adopt app $U
grep -q "next: git add" ../out || fault "upstream's own example password is called private"
exit 0
