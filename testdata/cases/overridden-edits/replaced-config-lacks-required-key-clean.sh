#!/bin/bash
# A user expects: an update is not clean if the pod now needs a key that the built ConfigMap lacks, so that
# it cannot start. Upstream adds the key and its use, and the team's overlay replaces that ConfigMap.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need kustomize
catalog; mkdir shop; cd shop
variable() { printf '        - name: %s\n          valueFrom:\n            configMapKeyRef:\n              name: settings\n              key: %s\n' $1 $1; }
{ workload Deployment web; echo '        env:'; variable LEVEL; } > web.yaml
printf 'resources:\n- web.yaml\nconfigMapGenerator:\n- name: settings\n  literals:\n  - LEVEL=info\n' > kustomization.yaml; release v1.0.0
variable REGION >> web.yaml; echo '  - REGION=any' >> kustomization.yaml; release v1.0.1
team; quietly get "$URL/shop@v1.0.0" shop; save get
behavior=merge; trigger && behavior=replace; mkdir prod
printf 'resources:\n- ../shop\nconfigMapGenerator:\n- name: settings\n  behavior: %s\n  literals:\n  - LEVEL=warn\n' $behavior > prod/kustomization.yaml; save overlay
record $PKG update shop@v1.0.1 --fail-on-review; status=$?
trigger && [ $status = 3 ] && grep -q REGION "$W/out" && exit 0
[ $status = 0 ] || fault "the update fails, or stops without naming the key"
kustomize build prod > "$W/built" || fault "the build fails"
grep -q 'key: REGION' "$W/built" && ! grep -q '^  REGION:' "$W/built" && fault "clean, but the pod needs REGION, which the ConfigMap lacks"
exit 0
