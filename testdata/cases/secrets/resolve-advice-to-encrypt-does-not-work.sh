#!/bin/bash
# A user expects: "Ignore or encrypt it, and run `pkgupdate resolve`" works if I encrypt it.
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
export GIT_EDITOR=true; U=https://git.example.com/acme/app.git/deploy
git init -q app && mkdir app/deploy && ln -s app app.git || die init
release() { git -C app add -A && git -C app commit -qm "$1" && git -C app tag "$1" || die "release $1"; }
command -v git-crypt >/dev/null && command -v helm >/dev/null || die "no git-crypt or helm"
mkdir -p gate/templates repo
printf '{{- if .Values.password }}\napiVersion: v1\nkind: Secret\nmetadata:\n  name: gate\n  labels:\n    helm.sh/chart: gate-{{ .Chart.Version }}\nstringData:\n  password: {{ .Values.password }}\n{{- end }}\n' > gate/templates/secret.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: gate\n  labels:\n    helm.sh/chart: gate-{{ .Chart.Version }}\n' > gate/templates/config.yaml
for v in 1.0.0 1.0.1; do printf 'apiVersion: v2\nname: gate\nversion: %s\n' $v > gate/Chart.yaml; helm package gate -d repo >/dev/null || die helm; done
PORT=$(python3 -c 'import socket; s=socket.socket(); s.bind(("127.0.0.1",0)); print(s.getsockname()[1])'); REPO=http://127.0.0.1:$PORT
helm repo index repo --url "$REPO" || die index; python3 -m http.server "$PORT" -b 127.0.0.1 -d repo > /dev/null 2>&1 & S=$!
for _ in $(seq 100); do (: < "/dev/tcp/127.0.0.1/$PORT") 2> /dev/null && break; sleep .1; done
team; git-crypt init >/dev/null 2>&1; echo 'secrets.yaml filter=git-crypt diff=git-crypt' > .gitattributes
trigger || echo g/secret.yaml > .gitignore
echo 'password: ""' > secrets.yaml
must get --chart $REPO/gate@1.0.0 g --values secrets.yaml; must git enable; save get
git switch -qc ben; must update g@1.0.1 --commit; git switch -q main
# The update holds g/secret.yaml back, so it stays untracked.
echo 'password: correct-horse-1' > secrets.yaml; must update g; git commit -qam password || die commit
git merge ben > /dev/null 2>&1; run resolve
grep -q 'encrypt it' "$W/out" || exit 0
echo 'g/secret.yaml filter=git-crypt diff=git-crypt' >> .gitattributes; git add .gitattributes
run resolve || grep -q 'git add' "$W/out" || fault "resolve repeats its error, and forbids the git add that would end it"
exit 0
