#!/bin/bash
# A user expects: `kubectl kustomize` still builds the package after upstream ran `kustomize edit fix`.
# The team's patch file deletes two resources. The kustomize in kubectl 1.32 takes such a file under
# patchesStrategicMerge, and crashes on it under patches.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kubectl
upstream; cd app; mkdir shop; cd shop
for name in web demo load; do workload Deployment $name > $name.yaml; done
{ spec_of Deployment web; echo '  replicas: 2'; } > size.yaml
top() { printf 'apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources:\n- web.yaml\n- demo.yaml\n- load.yaml\n'; }
{ top; printf 'patchesStrategicMerge:\n- size.yaml\n'; } > kustomization.yaml; release v1.0.0
sed -i 's/web:1.0.0/web:1.0.1/' web.yaml
trigger && { top; printf 'patches:\n- path: size.yaml\n'; } > kustomization.yaml
release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
for name in demo load; do printf -- '---\n$patch: delete\napiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\n' $name; done > shop/without-samples.yaml
echo '- without-samples.yaml' >> shop/kustomization.yaml; save edit
kubectl kustomize shop > /dev/null 2>&1 || die "the first build"
record $PKG update shop@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && record $PKG update shop@v1.0.1
cat shop/kustomization.yaml >> "$W/out"
kubectl kustomize shop > "$W/built" 2> "$W/error" || fault "exit $status, and kubectl says: $(sed 1q "$W/error")"
grep -q web:1.0.1 "$W/built" && grep -q 'replicas: 2' "$W/built" || fault "a change of upstream is missing"
grep -q -e demo -e load "$W/built" && fault "the deleted resources are back"
[ $status = 0 ] || fault "a needless stop, exit $status"
exit 0
