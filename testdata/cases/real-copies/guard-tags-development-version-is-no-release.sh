#!/bin/bash
# A user expects: `@latest` takes the chart's release. After each one, upstream raises the version to one
# such as 2.2.0-dev, and the program's next tag contains that.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
chart() { printf 'apiVersion: v2\nname: relay\ndescription: A mail relay\nversion: %s\nappVersion: "%s"\n' "$1" "$2" > charts/relay/Chart.yaml; printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: relay\ndata:\n  level: {{ .Values.logLevel }}\n  format: "%s"\n' "$2" > charts/relay/templates/config.yaml; }
catalog; mkdir -p charts/relay/templates
printf 'image: example.org/relay\nreplicas: 1\nport: 25\nlogLevel: info\n' > charts/relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > charts/relay/templates/deployment.yaml
day=0; next() { day=$((day + 1)); export GIT_COMMITTER_DATE="2024-03-0$day 12:00:00 +0000" GIT_AUTHOR_DATE="2024-03-0$day 12:00:00 +0000"; }
next; chart 2.1.0 1.2.0; release helm-chart-2.1.0; git tag v1.2.0; cp -r charts/relay "$W/copy"
next; chart 2.1.1 1.2.1; release helm-chart-2.1.1
next; chart 2.2.0-dev unreleased; release v1.3.0
unset GIT_COMMITTER_DATE GIT_AUTHOR_DATE
new_team; cp -r "$W/copy" relay; sed -i "s/replicas: 1/replicas: 3/" relay/values.yaml; save copy
quietly adopt relay "$URL/charts/relay"; save adopt; cat "$W/log" > "$W/out"
record $PKG outdated
record $PKG update relay@latest || fault "the update fails"
grep -q "replicas: 3" relay/values.yaml || fault "the edit is gone"
grep -q '^appVersion: "1.2.1"' relay/Chart.yaml || fault "the chart has $(grep ^appVersion relay/Chart.yaml)"
exit 0
