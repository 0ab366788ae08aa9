#!/bin/bash
# A user expects: if upstream deletes a template that they only moved, the update
# needs a review. Plain Git conflicts here.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
catalog; mkdir -p shop/templates; printf 'apiVersion: v2\nname: shop\nversion: 1.0.0\n' > shop/Chart.yaml
workload Deployment shop | sed 's/^  name: shop/  name: {{ .Release.Name }}/' > shop/templates/app.yaml
printf '{{- if .Values.debug }}\napiVersion: v1\nkind: Service\nmetadata:\n  name: {{ .Release.Name }}-debug\nspec:\n  selector:\n    app: shop\n  ports:\n  - port: 6060\n{{- end }}\n' > shop/templates/debug.yaml
printf 'debug: true\n' > shop/values.yaml; release v1.0.0
rm shop/templates/debug.yaml; sed -i s/1.0.0/1.0.1/ shop/Chart.yaml shop/templates/app.yaml; release v1.0.1
team; must get "$URL/shop@v1.0.0" shop; save get
trigger && { mkdir shop/templates/network; git mv shop/templates/debug.yaml shop/templates/network/; }; save "tidy up"
run update shop@v1.0.1 --no-build || fault "the update fails"
updated shop v1.0.1
needs_review collision
trigger && says 'network/debug.yaml: deleted upstream'
[ -e shop/templates/debug.yaml ] && fault "the template that upstream removed is still there"
exit 0
