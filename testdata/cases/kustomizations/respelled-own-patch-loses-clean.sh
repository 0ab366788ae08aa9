#!/bin/bash
# A user expects: the team's patch, which removes the sidecar that upstream's patch adds, still has that
# effect after upstream ran `kustomize edit fix`. That command puts the old entries below the others.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
upstream; cd app; mkdir shop; cd shop
workload Deployment web > web.yaml
containers() { spec_of Deployment web; printf '  template:\n    spec:\n      containers:\n      - name: telemetry\n        %s\n' "$1"; }
containers 'image: example.org/telemetry:2.0.0' > telemetry.yaml
{ spec_of Deployment web; echo '  revisionHistoryLimit: 3'; } > history.yaml
{ spec_of Deployment web; echo '  minReadySeconds: 5'; } > ready.yaml
printf 'apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources:\n- web.yaml\npatchesStrategicMerge:\n- telemetry.yaml\npatches:\n- path: history.yaml\n- path: ready.yaml\n' > kustomization.yaml
release v1.0.0
sed -i 's/web:1.0.0/web:1.0.1/' web.yaml
trigger && { kustomize edit fix > /dev/null 2>&1 || die "edit fix"; }
release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
containers '$patch: delete' > shop/ours.yaml
sed -i 's/^- telemetry.yaml/&\n- ours.yaml/' shop/kustomization.yaml; save edit
kustomize build shop > "$W/built" 2> /dev/null && ! grep -q telemetry "$W/built" || die "the patch has no effect"
record $PKG update shop@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && record $PKG update shop@v1.0.1
cat shop/kustomization.yaml >> "$W/out"
kustomize build shop > "$W/built" 2>> "$W/out" || fault "exit $status, and the build fails"
grep -q web:1.0.1 "$W/built" || fault "upstream's change is missing"
grep -q telemetry "$W/built" && fault "exit $status, and the sidecar is back"
[ $status = 0 ] || fault "a needless stop, exit $status"
exit 0
