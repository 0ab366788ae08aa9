#!/bin/bash
# A user expects: an update renders a chart as Argo CD does. Argo CD passes `parameters` with --set, which
# makes 3 an integer; a values file makes it a float. The new template compares that number with `gt`,
# which works for an integer, so the update is right and needs no review.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
chart() { printf 'apiVersion: v2\nname: %s\ndescription: A service\ntype: application\nversion: %s\nkubeVersion: ">=1.25.0-0"\nappVersion: "%s"\n' "$1" "$2" "$3" > "$1/Chart.yaml"; }
catalog; mkdir -p relay/templates; chart relay 1.0.0 3.4.0; echo 'replicas: null' > relay/values.yaml
workload Deployment relay | sed 's|^spec:$|&\n  replicas: {{ .Values.replicas }}|' > relay/templates/deployment.yaml
release v1.0.0; chart relay 1.0.1 3.4.0
number=.Values.replicas; trigger || number='(int .Values.replicas)'
printf '  {{- if and .Values.replicas (gt %s 1) }}\n  minReadySeconds: 5\n  {{- end }}\n' "$number" >> relay/templates/deployment.yaml; release v1.0.1
helm template relay relay --set replicas=3 | grep -q minReadySeconds || die "Helm does not render it"
team; quietly get "$URL/relay@v1.0.0" relay; application relay '    helm:\n      parameters:\n      - name: replicas\n        value: "3"\n'; save get
record $PKG update relay@v1.0.1 --fail-on-review || fault "the update stops, although Argo CD renders the chart"
grep -q minReadySeconds relay/templates/deployment.yaml || fault "not updated"
exit 0
