#!/bin/bash
# A user expects: upstream moves its patch to `patches` and gives it a target; the team's ordinary patch
# follows and still wins, without a stop. Never respelling the team's entries would collide here.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
upstream; cd app; mkdir shop; cd shop
workload Deployment web > web.yaml
{ spec_of Deployment web; echo '  replicas: 2'; } > size.yaml
printf 'resources:\n- web.yaml\npatchesStrategicMerge:\n- size.yaml\n' > kustomization.yaml; release v1.0.0
sed -i 's/web:1.0.0/web:1.0.1/' web.yaml
printf 'resources:\n- web.yaml\npatches:\n- path: size.yaml\n  target:\n    kind: Deployment\n' > kustomization.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
{ spec_of Deployment web; echo '  replicas: 5'; } > shop/ours.yaml
echo '- ours.yaml' >> shop/kustomization.yaml; save edit
record $PKG update shop@v1.0.1 --fail-on-review || fault "a needless stop"
kustomize build shop > "$W/built" 2>> "$W/out" || fault "the build fails"
grep -q web:1.0.1 "$W/built" && grep -q 'replicas: 5' "$W/built" || fault "a change is missing"
exit 0
