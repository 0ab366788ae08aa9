#!/bin/bash
# A user expects: `kubectl kustomize` still builds after a clean update. The team added a second deletion
# to upstream's patch file, and upstream now lists that file under patches, where kubectl 1.32 crashes on it.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kubectl
upstream; cd app; mkdir shop; cd shop
for name in web demo load; do workload Deployment $name > $name.yaml; done
without() { printf -- '---\n$patch: delete\napiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\n' $1; }
without demo > unused.yaml
top() { printf 'resources:\n- web.yaml\n- demo.yaml\n- load.yaml\n'; }
{ top; printf 'patchesStrategicMerge:\n- unused.yaml\n'; } > kustomization.yaml; release v1.0.0
sed -i 's/web:1.0.0/web:1.0.1/' web.yaml
trigger && { top; printf 'patches:\n- path: unused.yaml\n'; } > kustomization.yaml
release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
without load >> shop/unused.yaml; save edit
kubectl kustomize shop > /dev/null 2>&1 || die "the first build"
record $PKG update shop@v1.0.1 --fail-on-review; status=$?
trigger && [ $status = 3 ] && grep -q unused.yaml "$W/out" && exit 0
[ $status = 0 ] || fault "the update fails, or stops without naming the patch"
kubectl kustomize shop > "$W/built" 2> "$W/error" || fault "clean, and kubectl says: $(sed 1q "$W/error")"
grep -q web:1.0.1 "$W/built" || fault "upstream's change is missing"
grep -q -e demo -e load "$W/built" && fault "the deleted resources are back"
exit 0
