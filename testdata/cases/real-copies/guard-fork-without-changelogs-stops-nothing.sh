#!/bin/bash
# A user expects: a fork of a chart leaves out upstream's changelog files and its annotation of changes. The previous
# release lacks them too, but that is no sign of a half-done upgrade. A patch is clean.
. "$(dirname "$0")/../prelude.sh" || exit 2
chart() {
  mkdir -p "$1/templates"; printf 'apiVersion: v2\nname: gate\nversion: %s\nappVersion: "%s"\n' $2 $2 > "$1/Chart.yaml"
  printf 'replicas: 1\n' > "$1/values.yaml"
  workload Deployment gate | sed 's/:1.0.0/:{{ .Chart.AppVersion }}/; s/^spec:/spec:\n  replicas: {{ .Values.replicas }}/' > "$1/templates/gate.yaml"
}
upstream; rmdir app/deploy; cd app
for version in 2.0.0 2.0.1 2.0.2; do
  chart charts/gate $version; mkdir -p charts/gate/changelog; echo "Changes of $version" > charts/gate/changelog/$version.md
  [ $version = 2.0.0 ] || printf 'annotations:\n  example.org/changes: small fixes\n' >> charts/gate/Chart.yaml
  release gate-$version
done
cd "$W"; team; chart gate 2.0.1; echo 'replicas: 3' > gate/values.yaml; save copy
quietly adopt gate "$U/app.git/charts/gate"; save adopt; run update gate@gate-2.0.2 || fault "the update fails"
grep -q 'appVersion: "2.0.2"' gate/Chart.yaml || fault "the release is missing"
clean || fault "a needless stop"
exit 0
