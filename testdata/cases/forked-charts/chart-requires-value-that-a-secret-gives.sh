#!/bin/bash
# A user expects: a release that makes a value `required` is clean if the HelmRelease takes exactly that value from a Secret. Needs helm.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
chart() { printf 'apiVersion: v2\nname: notes\nversion: %s\n' $1 > notes/Chart.yaml; { object v1 Secret notes; printf 'stringData:\n  password: {{ %s.Values.password | quote }}\n' "$2"; } > notes/templates/login.yaml; release v$1; }
catalog; mkdir -p notes/templates; echo 'password: ""' > notes/values.yaml; chart 1.0.0 ''; chart 1.0.1 'required "set a password" '
team; mkdir charts; quietly get "$URL/notes@v1.0.0" charts/notes
{ helmrelease notes charts/notes; printf '  valuesFrom:\n  - kind: Secret\n    name: notes-login\n    valuesKey: password\n    targetPath: password\n'; } > release.yaml; save start
record $PKG update charts/notes@v1.0.1 --fail-on-review || fault "the update stops, although the team sets the value"
helm template notes charts/notes --set password=invented > /dev/null || fault "the chart does not render"
exit 0
