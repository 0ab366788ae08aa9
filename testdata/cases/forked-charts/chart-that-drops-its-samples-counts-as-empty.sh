#!/bin/bash
# A user expects: a forked chart whose upstream only removes its sample output updates without a review.
# The release renders the same objects as before, so nothing is undeployed.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
chart() { printf 'apiVersion: v2\nname: %s\ndescription: A service\ntype: application\nversion: %s\nkubeVersion: ">=1.25.0-0"\nappVersion: "%s"\n' "$1" "$2" "$3" > "$1/Chart.yaml"; }
catalog; mkdir -p relay/templates relay/examples/rendered; chart relay 1.0.0 3.4.0; echo 'port: 25' > relay/values.yaml
printf 'apiVersion: v1\nkind: Service\nmetadata:\n  name: {{ .Release.Name }}\nspec:\n  ports:\n  {{- if .Values.port }}\n  - port: {{ .Values.port }}\n  {{- end }}\n' > relay/templates/service.yaml
helm template sample relay > relay/examples/rendered/service.yaml || die helm
release v1.0.0; chart relay 1.0.1 3.4.0
trigger && rm -r relay/examples
release v1.0.1
team; quietly get "$URL/relay@v1.0.0" relay; helm_release relay; save get
record $PKG update relay@v1.0.1 --fail-on-review || fault "the update stops, although the release does not change"
grep -q 1.0.1 relay/Chart.yaml || fault "not updated"
exit 0
