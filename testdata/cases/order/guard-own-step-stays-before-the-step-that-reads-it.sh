#!/bin/bash
# What must hold: the team sets a value in a step of its own, before the step of upstream that copies that value.
# Upstream moves an unrelated first step to the end. The own step still comes before the copying one, or the update stops.
. "$(dirname "$0")/../prelude.sh" || exit 2
step() { case $1 in
  labels) printf '  - name: labels\n    image: gcr.io/kpt-fn/set-labels:v0.2\n    configMap:\n      tier: web\n';;
  notes) printf '  - name: notes\n    image: gcr.io/kpt-fn/set-annotations:v0.1\n    configMap:\n      owner: shop\n';;
  copy) printf '  - name: copy\n    image: gcr.io/kpt-fn/apply-replacements:v0.1\n    configPath: copy.yaml\n';;
  region) printf '  - name: region\n    image: gcr.io/kpt-fn/apply-setters:v0.2\n    configMap:\n      region: north\n';; esac; }
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: shop\npipeline:\n  mutators:\n'; for name; do step $name; done; }
upstream; cd app; mkdir shop
for name in source target; do printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\ndata:\n  region: west\n' $name > shop/$name.yaml; done; sed -i 's/west/west # kpt-set: ${region}/' shop/source.yaml
printf 'apiVersion: fn.kpt.dev/v1alpha1\nkind: ApplyReplacements\nmetadata:\n  name: copy\n  annotations:\n    config.kubernetes.io/local-config: "true"\nreplacements:\n- source:\n    kind: ConfigMap\n    name: source\n    fieldPath: data.region\n  targets:\n  - select:\n      name: target\n    fieldPaths:\n    - data.region\n' > shop/copy.yaml
kptfile labels copy notes > shop/Kptfile; release v1.0.0
kptfile copy notes labels > shop/Kptfile; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; step region > "$W/own"; sed -i "/tier: web/r $W/own" shop/Kptfile; quietly render shop; save start
grep -q north shop/target.yaml || die "the value is not copied"
record $PKG update shop@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && exit 0
[ $status = 0 ] || fault "the update exits $status"
sed -i 's/^      region: north/      region: south/' shop/Kptfile; quietly render shop
grep -q south shop/target.yaml || fault "clean, but the own step now runs after the one that copies its value"
exit 0
