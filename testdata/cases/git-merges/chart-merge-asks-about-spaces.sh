#!/bin/bash
# A user expects: resolve asks nothing if nobody edited a rendered chart. The trigger is Helm's usual 'key: {{ toYaml
# … | nindent }}', which leaves a space after the colon.
. "$(dirname "$0")/../prelude.sh" || exit 2
answer() { echo "\$ resolve" >> "$W/out"; yes "$1" | head -20 | script -qec "$PKG resolve" /dev/null | tr -d '\r' | grep -vx "$1" >> "$W/out"; }
need helm
mkdir -p chart/templates repo
pack() { printf 'apiVersion: v2\nname: app\nversion: %s\n' $1 > chart/Chart.yaml; helm package chart -d repo > /dev/null || die package; }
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
trigger && deployment ' '; pack 1.1.0; serve_charts
team_with_driver; echo 'level: info' > values.yaml; get_chart
git switch -qc update; update app@1.1.0; save update
git switch -q main; echo 'level: debug' > values.yaml; update app; save values
record git merge --no-edit update
record $PKG resolve || { answer l; fault "resolve has a question, although nobody edited the package"; }
