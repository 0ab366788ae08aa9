#!/bin/bash
# A user expects: AGENT_SECRET from a git-crypt values file stays out of Git, also as a name/value item.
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
U=https://git.example.com/acme/app.git/deploy; export GIT_EDITOR=true
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: %s\nstringData:\n' "$1"; shift; printf '  %s\n' "$@"; }
mkdir -p c/templates repo; printf "apiVersion: v2\nname: c\nversion: 1.0.0\n" > c/Chart.yaml
pack() { helm package c --version $1 -d repo >/dev/null && helm repo index repo || die helm; }
python3 -u -m http.server 0 --bind 127.0.0.1 -d repo > log 2>&1 & S=$!
for _ in $(seq 100); do port=$(sed -n "s/.* port \([0-9]*\).*/\1/p" log); [ -n "$port" ] && break; sleep 0.2; done; C=http://127.0.0.1:$port/c
printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: example.com/web:1\n        env:\n{{- range $k, $v := .Values.env }}\n        - name: {{ $k }}\n          value: {{ $v | quote }}\n{{- end }}\n{{- with .Values.extraEnv }}\n{{ toYaml . | indent 8 }}\n{{- end }}\n' > c/templates/web.yaml
echo '{env: {LOG: info}, extraEnv: []}' > c/values.yaml; pack 1.0.0; pack 1.0.1
team; git-crypt init >/dev/null 2>&1 || die git-crypt
echo 'secrets.yaml filter=git-crypt diff=git-crypt' > .gitattributes; echo 'env: {LOG: info}' > secrets.yaml
must get --chart $C@1.0.0 app --values secrets.yaml; save get
printf 'extraEnv:\n- name: AGENT_SECRET\n  value: correct-horse-battery-7\n' > secrets.yaml; save secret
run update app@1.0.1 --commit
git cat-file --batch-all-objects --batch | grep -aF correct-horse-battery-7 && fault "the secret is committed in plain text"
exit 0
