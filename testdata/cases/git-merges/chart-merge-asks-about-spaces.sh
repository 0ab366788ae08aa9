#!/bin/bash
# A user expects: resolve asks nothing if nobody edited a rendered chart. The trigger is Helm's usual 'key: {{ toYaml
# … | nindent }}', which leaves a space after the colon.
# CONTROL=1 leaves out the trigger.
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
command -v helm > /dev/null || die "no helm"
mkdir -p chart/templates repo
pack() { printf 'apiVersion: v2\nname: app\nversion: %s\n' $1 > chart/Chart.yaml; helm package chart -d repo > /dev/null || die package; }
serve() {
  PORT=$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
  helm repo index repo --url http://127.0.0.1:$PORT || die index
  python3 -m http.server $PORT --bind 127.0.0.1 -d repo > /dev/null 2>&1 & S=$!
  for _ in $(seq 100); do (: < /dev/tcp/127.0.0.1/$PORT) 2> /dev/null && break; sleep 0.1; done
}
get_chart() { $PKG get --chart http://127.0.0.1:$PORT/app@1.0.0 app --values values.yaml > "$W/log" 2>&1 || { cat "$W/log"; die get; }; save get; }
update() { $PKG update "$@" --allow-dirty > "$W/log" 2>&1 || { cat "$W/log"; die update; }; }
deployment() { cat > chart/templates/app.yaml <<END
apiVersion: apps/v1
kind: Deployment
metadata:
  name: app
spec:
  template:
    metadata:
      annotations:
        checksum/config: {{ include (print $.Template.BasePath "/config.yaml") . | sha256sum }}
    spec:
      containers:
        - name: app
          image: app:{{ .Chart.Version }}
          resources:$1{{ toYaml .Values.resources | nindent 12 }}
END
}
map app 'level: {{ .Values.level }}' 'a: b' 'c: d' 'version: v{{ .Chart.Version }}' > chart/templates/config.yaml
printf 'resources:\n  limits:\n    cpu: 1\n' > chart/values.yaml
deployment ''; pack 1.0.0
trigger && deployment ' '; pack 1.1.0; serve
team; echo 'level: info' > values.yaml; get_chart
git switch -qc update; update app@1.1.0; save update
git switch -q main; echo 'level: debug' > values.yaml; update app; save values
run git merge --no-edit update
run $PKG resolve || { answer l; fault "resolve has a question, although nobody edited the package"; }
