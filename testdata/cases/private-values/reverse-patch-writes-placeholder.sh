#!/bin/bash
# A user expects: reversing the patch of diff --show-secrets reverts an edit, as the manual says, or is refused; it never writes a digest into a manifest.
# CONTROL=1 leaves out the trigger: the values file is in Git.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/private-values/helpers.bash" || exit 2
chart
printf 'registry: registry.example.com\n' > shop/values.yaml
printf 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\nspec:\n  containers:\n    - name: web\n      image: {{ .Values.registry }}/web:1.0\n' > shop/templates/web.yaml; publish 1.0.0; serve
team; echo 'registry: hub.oakhurst.example' > ours.yaml; trigger && echo /ours.yaml > .gitignore; save values
must get --chart "$CHART@1.0.0" app --values ours.yaml; save get
sed -i.bak 's/web:1.0/web:1.1/' app/web.yaml; rm app/web.yaml.bak; save edit
$PKG diff app --format diff --show-secrets > "$W/patch" 2> "$W/out" || die diff
trigger && says 'warning: web.yaml: the original value of `spec.containers.web.image`'
cat "$W/patch" >> "$W/out"; record git apply --reverse "$W/patch" || { trigger && exit 0; die apply; }
grep -q 'image: hub.oakhurst.example/web:1.[01]' app/web.yaml || fault "the manifest now has $(grep image: app/web.yaml)"
exit 0
