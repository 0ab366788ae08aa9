#!/bin/bash
# A user expects: if upstream lists a new file in place of one that it keeps only as a legacy
# variant, the team's edit stays in the build.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
catalog; mkdir shop; workload Deployment web > shop/web.yaml
printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: web\n' > shop/account.yaml
printf 'resources:\n- account.yaml\n- web.yaml\n' > shop/kustomization.yaml; release v1.0.0
trigger && cp shop/web.yaml shop/web-legacy.yaml
rm shop/web.yaml; { workload Deployment web | sed s/1.0.0/1.0.1/; printf '        args:\n        - --tls\n'; } > shop/deployment.yaml
sed -i s/web.yaml/deployment.yaml/ shop/kustomization.yaml; release v1.0.1
team; must get "$URL/shop@v1.0.0" shop; save get
sed -i 's/^  selector:/  replicas: 5\n&/' shop/web.yaml; save replicas
run update shop@v1.0.1 || fault "the update fails"
updated shop v1.0.1
has shop/deployment.yaml 'replicas: 5'
trigger && grep -q 'replicas: 5' shop/web-legacy.yaml && fault "the unlisted variant has the edit"
exit 0
