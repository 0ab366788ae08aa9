#!/bin/bash
# A user expects: a merged chart's git-crypt Secret has the merged password, and Git holds no plain text.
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
mkdir -p gate/templates repo
cat > gate/templates/secret.yaml <<'Y'
apiVersion: v1
kind: Secret
metadata:
  name: gate
  labels:
    app: gate
stringData:
  password: {{ .Values.password }}
Y
{ echo '{{- if .Values.smtpPassword }}'; sed 's/name: gate/name: smtp/; s/Values.password/Values.smtpPassword/' gate/templates/secret.yaml; echo '{{- end }}'; } > gate/templates/smtp-secret.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: gate\n  labels:\n    helm.sh/chart: gate-{{ .Chart.Version }}\ndata:\n  size: {{ .Values.size }}\n' > gate/templates/config.yaml
for v in 1.0.0 1.0.1; do printf 'apiVersion: v2\nname: gate\nversion: %s\n' $v > gate/Chart.yaml; helm package gate -d repo >/dev/null || die helm; done
serve() { PORT=$(python3 -c 'import socket; s=socket.socket(); s.bind(("127.0.0.1",0)); print(s.getsockname()[1])'); REPO=http://127.0.0.1:$PORT
  helm repo index repo --url "$REPO" || die index; python3 -m http.server "$PORT" -b 127.0.0.1 -d repo > /dev/null 2>&1 & S=$!
  for _ in $(seq 100); do (: < "/dev/tcp/127.0.0.1/$PORT") 2> /dev/null && return; sleep .1; done; die server; }
serve; team; trigger && { git-crypt init >/dev/null 2>&1; echo '*secret*.yaml filter=git-crypt diff=git-crypt' > .gitattributes; }
echo 'size: small' > values.yaml; echo 'password: correct-horse-1' > secrets.yaml
must get --chart $REPO/gate@1.0.0 g --values values.yaml --values secrets.yaml; must git enable; save get
git switch -qc ben; must update g@1.0.1; save update; git switch -q main
sed -i s/small/large/ values.yaml; must update g; save size; sed -i s/horse-1/horse-2/ secrets.yaml; save rotate
git merge ben >/dev/null 2>&1; echo l | script -qec "$PKG resolve" /dev/null > "$W/out"; git commit -q --no-edit >> "$W/out" 2>&1 || exit 0; $PKG update g -q >> "$W/out" 2>&1
problems=; grep -q horse-2 g/secret.yaml || problems="the old password stays, and update has nothing to do. "
trigger && git cat-file --batch-all-objects --batch | grep -aq correct-horse && problems+="Git's objects hold the password in plain text."
[ -z "$problems" ] || fault "$problems"
exit 0
