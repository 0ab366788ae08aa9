#!/bin/bash
# A user expects: if they take their own side of a rendered file after both branches updated the chart,
# `resolve` still brings the file to the version that the merge locks.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
mkdir -p chart/templates repo
pack() { printf 'apiVersion: v2\nname: app\nversion: %s\n' $1 > chart/Chart.yaml; helm package chart -d repo > /dev/null || die package; }
get_chart() { $PKG get --chart http://127.0.0.1:$PORT/app@1.0.0 app --values values.yaml > "$W/log" 2>&1 || { cat "$W/log"; die get; }; save get; }
update() { $PKG update "$@" --allow-dirty > "$W/log" 2>&1 || { cat "$W/log"; die update; }; }
config() { map app 'version: v{{ .Chart.Version }}' 'a: b' 'c: d' 'level: {{ .Values.level }}' 'e: f' 'g: h' 'size: {{ .Values.size }}' 'i: j' "$@" > chart/templates/config.yaml; }
config; pack 1.0.0; pack 1.1.0; config 'added: later'; pack 1.2.0; serve_charts
team_with_driver; printf 'level: info\n\n\n\nsize: small\n' > values.yaml; get_chart
git switch -qc update; [ "${VALUES:-yes}" = no ] || sed -i s/small/large/ values.yaml; update app@1.2.0; save update
git switch -q main; [ "${VALUES:-yes}" = no ] || sed -i s/info/debug/ values.yaml; update app@1.1.0; save main
record git merge --no-edit update
if trigger; then git checkout -q --ours app/config.yaml && git add app/config.yaml || die checkout; fi
record $PKG resolve; record git commit --no-edit || { cat "$W/out"; die commit; }
grep -q 'version: 1.2.0' app/Kptfile || die "the merge does not lock 1.2.0"
grep -q 'added: later' app/config.yaml && grep -q v1.2.0 app/config.yaml || { cat "$W/out" app/config.yaml; fault "the file lacks the changes of the locked version"; }
