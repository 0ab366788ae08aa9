#!/bin/bash
# A user expects: a forked chart that rendered before the update and fails after it is not clean. The new template reads a map
# that no version of the chart has, and the HelmRelease also takes a password from a Secret. Needs helm.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
chart() { printf 'apiVersion: v2\nname: notes\nversion: %s\n' $1 > notes/Chart.yaml; { object v1 ConfigMap notes; printf 'data:\n  level: {{ .Values.level }}\n'; } > notes/templates/config.yaml; }
catalog; mkdir -p notes/templates; printf 'level: info\npassword: ""\n' > notes/values.yaml; chart 1.0.0; release v1.0.0
chart 1.0.1; echo '  metrics: {{ .Values.metrics.path | quote }}' >> notes/templates/config.yaml; release v1.0.1
team; mkdir charts; quietly get "$URL/notes@v1.0.0" charts/notes
{ helmrelease notes charts/notes; printf '  values:\n    level: warn\n'; trigger && printf '  valuesFrom:\n  - kind: Secret\n    name: notes-login\n    valuesKey: password\n    targetPath: password\n'; } > release.yaml; save start
render() { helm template notes charts/notes --set level=warn,password=invented > /dev/null 2>> "$W/out"; }
render || die "the old chart does not render"
record $PKG update charts/notes@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && exit 0
[ $status = 0 ] || fault "the update exits $status"
render || fault "clean, but the chart no longer renders with all of the team's values"
exit 0
