#!/bin/bash
# A user expects: a changed hook Job is deleted first, also if the chart starts to write its namespace.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
mkdir -p gate/templates repo
package() { printf 'apiVersion: v2\nname: gate\nversion: %s\n' "$1" > gate/Chart.yaml; helm package gate -d repo > /dev/null || die package; }
printf 'apiVersion: batch/v1\nkind: Job\nmetadata:\n  name: migrate\n  annotations: {helm.sh/hook: "pre-install,pre-upgrade"}\nspec:\n  template:\n    spec:\n      restartPolicy: Never\n      containers:\n      - name: m\n        image: m:{{ .Chart.Version }}\n' > gate/templates/job.yaml; package 1.0.0
! trigger || sed -i 's/^metadata:/&\n  namespace: {{ .Release.Namespace }}/' gate/templates/job.yaml; package 1.0.1; serve_charts
team; $PKG get --chart "$REPO/gate@1.0.0" gate --namespace id -q || die get; save get
$PKG update gate@1.0.1 > ../out || die update; grep -q 'kubectl delete.*migrate' ../out || fault "no kubectl delete for the Job"
