#!/bin/bash
# A user expects: the team's patch, which follows upstream's and sets five replicas, still wins after
# upstream ran `kustomize edit fix`. That command puts the old entries below those under `patches`.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
upstream; cd app; mkdir shop; cd shop
workload Deployment web > web.yaml
{ spec_of Deployment web; echo '  replicas: 2'; } > size.yaml
{ spec_of Deployment web; echo '  revisionHistoryLimit: 3'; } > history.yaml
{ spec_of Deployment web; echo '  minReadySeconds: 5'; } > ready.yaml
printf 'apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources:\n- web.yaml\npatchesStrategicMerge:\n- size.yaml\npatches:\n- path: history.yaml\n- path: ready.yaml\n' > kustomization.yaml
release v1.0.0
sed -i 's/web:1.0.0/web:1.0.1/' web.yaml
trigger && { kustomize edit fix > /dev/null 2>&1 || die "edit fix"; }
release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
{ spec_of Deployment web; echo '  replicas: 5'; } > shop/ours.yaml
sed -i 's/^- size.yaml/&\n- ours.yaml/' shop/kustomization.yaml; save edit
kustomize build shop 2> /dev/null | grep -q 'replicas: 5' || die "the patch has no effect"
record $PKG update shop@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && record $PKG update shop@v1.0.1
cat shop/kustomization.yaml >> "$W/out"
kustomize build shop > "$W/built" 2>> "$W/out" || fault "exit $status, and the build fails"
grep -q web:1.0.1 "$W/built" || fault "upstream's change is missing"
grep -q 'replicas: 5' "$W/built" || fault "exit $status, and the build has $(grep replicas: "$W/built")"
[ $status = 0 ] || fault "a needless stop, exit $status"
exit 0
