#!/bin/bash
# A user expects: `@latest` brings a released chart. At first, upstream's two tags of a release were at
# one commit. Now relay-chart-1.3.0 is on the branch, with placeholders, and v1.3.0 fills them in.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
chart() { printf 'apiVersion: v2\nname: relay\ndescription: A mail relay\nversion: %s\nappVersion: "%s"\n' "$1" "$2" > charts/relay/Chart.yaml; printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: relay\ndata:\n  level: {{ .Values.logLevel }}\n  format: "%s"\n' "$2" > charts/relay/templates/config.yaml; }
catalog; mkdir -p charts/relay/templates
printf 'image: example.org/relay\nreplicas: 1\nport: 25\nlogLevel: info\n' > charts/relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > charts/relay/templates/deployment.yaml
day=0; next() { day=$((day + 1)); export GIT_COMMITTER_DATE="2024-03-0$day 12:00:00 +0000" GIT_AUTHOR_DATE="2024-03-0$day 12:00:00 +0000"; }
next; chart 1.2.0 1.2.0; release v1.2.0; git tag relay-chart-1.2.0; cp -r charts/relay "$W/copy"
next; chart 0.0.0 0.0.0; save work; trigger && git tag relay-chart-1.3.0
next; chart 1.3.0 1.3.0; release v1.3.0; trigger || git tag relay-chart-1.3.0
unset GIT_COMMITTER_DATE GIT_AUTHOR_DATE
new_team; cp -r "$W/copy" relay; sed -i "s/replicas: 1/replicas: 3/" relay/values.yaml; save copy
quietly adopt relay "$URL/charts/relay"; save adopt; cat "$W/log" > "$W/out"
record $PKG outdated
record $PKG update relay@latest || fault "the update fails"
grep -q "replicas: 3" relay/values.yaml || fault "the edit is gone"
grep -q '^appVersion: "1.3.0"' relay/Chart.yaml || fault "the chart has $(grep ^appVersion relay/Chart.yaml)"
exit 0
