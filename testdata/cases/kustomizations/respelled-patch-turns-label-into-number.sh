#!/bin/bash
# A user expects: the team's patch builds what it built before, after upstream respelled its own entry.
# Under patchesStrategicMerge, kustomize turns the patch's label 4711 into text. Under patches it stays
# a number, which is no valid label.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
upstream; cd app; mkdir shop; cd shop
workload Deployment web > web.yaml
{ spec_of Deployment web; echo '  replicas: 2'; } > size.yaml
printf 'apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources:\n- web.yaml\npatchesStrategicMerge:\n- size.yaml\n' > kustomization.yaml
release v1.0.0
sed -i 's/web:1.0.0/web:1.0.1/' web.yaml
trigger && { kustomize edit fix > /dev/null 2>&1 || die "edit fix"; }
release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n  labels:\n    cost-center: 4711\n' > shop/ours.yaml
echo '- ours.yaml' >> shop/kustomization.yaml; save edit
kustomize build shop 2> /dev/null | grep -q 'cost-center: "4711"' || die "the first build"
record $PKG update shop@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && grep -q -e ours.yaml -e cost-center -e patchesStrategicMerge "$W/out" && exit 0
[ $status = 0 ] || fault "the update fails, or stops without naming the patch"
kustomize build shop > "$W/built" 2>> "$W/out" || fault "clean, and the build fails"
grep -q web:1.0.1 "$W/built" || fault "upstream's change is missing"
grep -q 'cost-center: "4711"' "$W/built" || fault "clean, and the build has $(grep cost-center "$W/built")"
exit 0
