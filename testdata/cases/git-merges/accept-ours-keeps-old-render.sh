#!/bin/bash
# A user expects: if they take their own side of a rendered file after both branches updated the chart,
# `resolve` still brings the file to the version that the merge locks.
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
team() { git init -q team && cd team && $PKG git enable > /dev/null || die init; }
map() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\ndata:\n' "$1"; shift; printf '  %s\n' "$@"; }
run() { echo "\$ $*" >> "$W/out"; "$@" >> "$W/out" 2>&1 < /dev/null; }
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
config() { map app 'version: v{{ .Chart.Version }}' 'a: b' 'c: d' 'level: {{ .Values.level }}' 'e: f' 'g: h' 'size: {{ .Values.size }}' 'i: j' "$@" > chart/templates/config.yaml; }
config; pack 1.0.0; pack 1.1.0; config 'added: later'; pack 1.2.0; serve
team; printf 'level: info\n\n\n\nsize: small\n' > values.yaml; get_chart
git switch -qc update; [ "${VALUES:-yes}" = no ] || sed -i s/small/large/ values.yaml; update app@1.2.0; save update
git switch -q main; [ "${VALUES:-yes}" = no ] || sed -i s/info/debug/ values.yaml; update app@1.1.0; save main
run git merge --no-edit update
if trigger; then git checkout -q --ours app/config.yaml && git add app/config.yaml || die checkout; fi
run $PKG resolve; run git commit --no-edit || { cat "$W/out"; die commit; }
grep -q 'version: 1.2.0' app/Kptfile || die "the merge does not lock 1.2.0"
grep -q 'added: later' app/config.yaml && grep -q v1.2.0 app/config.yaml || { cat "$W/out" app/config.yaml; fault "the file lacks the changes of the locked version"; }
