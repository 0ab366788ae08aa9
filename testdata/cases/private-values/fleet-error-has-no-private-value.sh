#!/bin/bash
# A user expects: a fleet's error quotes no value of an encrypted values file, which it cannot read.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/private-values/helpers.bash" || exit 2
chart; echo 'licence: none' > shop/values.yaml
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: link\nstringData:\n  licence: {{ .Values.licence }}\n' > shop/templates/link.yaml; publish 1.0.0
echo '{"properties": {"licence": {"pattern": "^v2-"}}}' > shop/values.schema.json; publish 1.0.1; serve
team; encrypt private.yaml app/link.yaml; echo 'licence: Qx7Lm2Vb9Tz4Kw8R' > private.yaml; save values
must get --chart "$CHART@1.0.0" app --values private.yaml; save get
cd "$W"; git clone -q --bare team member.git || die clone
cat > fleet.yaml <<END
apiVersion: pkgupdate.dev/v1alpha1
kind: Fleet
repositories: [{url: $U/member.git}]
groups: [{name: all, target: 1.0.1}]
END
run fleet update --workers 1
says 'still encrypted'
grep -q 'Qx7Lm2\|Dk2Yz7' "$W/out" && fault "the fleet quotes a private value"
exit 0
