#!/bin/bash
# A user expects: a key that a chart's render has always repeated stops no update. Helm and Argo CD
# accept such a render, and the update is not its cause.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
chart() { printf 'apiVersion: v2\nname: %s\ndescription: A service\ntype: application\nversion: %s\nkubeVersion: ">=1.25.0-0"\nappVersion: "%s"\n' "$1" "$2" "$3" > "$1/Chart.yaml"; }
catalog; mkdir -p relay/templates; chart relay 1.0.0 3.4.0; printf 'labels:\n  app: relay\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "example.org/relay:{{ .Chart.AppVersion }}"|; s|^  name: relay$|&\n  labels:\n    app: relay\n    {{- toYaml .Values.labels \| nindent 4 }}|' > relay/templates/deployment.yaml
[ "$(helm template relay relay | grep -c '^    app: relay')" = 2 ] || die "the key is not repeated"
release v1.0.0; chart relay 1.0.1 3.4.1; release v1.0.1
team; quietly get "$URL/relay@v1.0.0" relay; save get
record $PKG update relay@v1.0.1 --fail-on-review || fault "the update stops"
grep -q 3.4.1 relay/Chart.yaml || fault "not updated"
exit 0
