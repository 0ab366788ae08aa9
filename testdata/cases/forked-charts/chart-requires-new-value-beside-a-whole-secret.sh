#!/bin/bash
# A user expects: a forked chart that starts to require a value which it never had before is not clean, also if the
# HelmRelease takes all its values from a Secret. That Secret cannot have the value yet. Needs helm.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
chart() { printf 'apiVersion: v2\nname: notes\nversion: %s\n' $1 > notes/Chart.yaml; { object v1 ConfigMap notes; printf 'data:\n  level: {{ .Values.level }}\n'; } > notes/templates/config.yaml; }
catalog; mkdir -p notes/templates; echo 'level: info' > notes/values.yaml; chart 1.0.0; release v1.0.0
chart 1.0.1; echo 'cluster: ""' >> notes/values.yaml; echo '  cluster: {{ required "name your cluster" .Values.cluster }}' >> notes/templates/config.yaml; release v1.0.1
team; mkdir charts; quietly get "$URL/notes@v1.0.0" charts/notes
{ helmrelease notes charts/notes; if trigger; then printf '  valuesFrom:\n  - kind: Secret\n    name: notes-values\n'; else printf '  values:\n    level: warn\n'; fi; } > release.yaml; save start
render() { helm template notes charts/notes --set level=warn > /dev/null 2>> "$W/out"; }
render || die "the old chart does not render"
record $PKG update charts/notes@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && exit 0
[ $status = 0 ] || fault "the update exits $status"
render || fault "clean, but the chart requires a value that did not exist when the team wrote its Secret"
exit 0
