#!/bin/bash
# A user expects: their edit follows a Deployment whose file upstream renames and reworks, also if upstream drops
# the namespace field, which the kustomization sets anyway. Kind, name and deployed namespace are the same.
. "$(dirname "$0")/../prelude.sh" || exit 2
head() { printf 'apiVersion: apps/v1\nkind: %s\nmetadata:\n  name: %s\nspec:\n' "$1" "$2"; }
workload() { head "$1" "$2"; printf '  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n    spec:\n      containers:\n      - name: main\n        image: example.org/%s:1.0.0\n' "$2" "$2" "${3:-$2}"; }
need kustomize
upstream; cd app; mkdir shop
printf 'apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata:\n  name: shop-reader\n' > shop/role.yaml
{ workload Deployment shop | sed 's/^  name: shop/&\n  namespace: retail/'; printf '        args:\n        - --verbose\n        - --port=80\n'; } > shop/server.yaml
printf 'namespace: retail\nresources:\n- role.yaml\n- server.yaml\n' > shop/kustomization.yaml; release v1.0.0
rm shop/server.yaml; sed -i s/server.yaml/server-deployment.yaml/ shop/kustomization.yaml
{ workload Deployment shop | sed s/1.0.0/1.0.1/; printf '        ports:\n        - name: health\n          containerPort: 9000\n        livenessProbe:\n          httpGet:\n            path: /health\n            port: health\n      serviceAccountName: shop\n'; } > shop/server-deployment.yaml
trigger || sed -i 's/^  name: shop/&\n  namespace: retail/' shop/server-deployment.yaml
release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
sed -i 's/^  selector:/  replicas: 5\n&/' shop/server.yaml; save "five replicas"
run update shop@v1.0.1 || fault "the update fails"
[ "$(cat shop/*.yaml | grep -c '^kind: Deployment')" = 1 ] || fault "the package holds the Deployment twice"
kustomize build shop > "$W/built" 2>> "$W/out" || fault "the package does not build"
grep -q 'replicas: 5' "$W/built" || fault "the team's edit is not deployed"
grep -q shop:1.0.1 "$W/built" || fault "upstream's change is missing"
exit 0
