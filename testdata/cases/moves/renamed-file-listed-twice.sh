#!/bin/bash
# A user expects: an update leaves a working kustomization working, if upstream lists the same files as before.
# Here the copy has renamed a file and lists it as ./NAME, and upstream changes one of that file's two resources,
# and the layout of its kustomization.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
workload() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n  namespace: shop\nspec:\n  selector:\n    matchLabels: {app: web}\n  template:\n    metadata:\n      labels: {app: web}\n    spec:\n      containers:\n      - name: web\n        image: registry.example.com/web:%s\n' "$1"; }
need kustomize
account() { printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: web\n  namespace: shop\n  labels: {tier: %s}\n---\napiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata:\n  name: web\n  namespace: shop\nrules: []\n' "$1"; }
list() { printf 'apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources:\n'; printf -- '  - %s\n' "$@"; }
catalog; mkdir web; workload 1.0.0 > web/setup-web.yaml; account a > web/rbac-web.yaml; list rbac-web.yaml setup-web.yaml > web/kustomization.yaml; release v1.0.0
workload 1.0.1 > web/setup-web.yaml; account b > web/rbac-web.yaml; { echo ---; list rbac-web.yaml setup-web.yaml; } > web/kustomization.yaml; release v1.0.1
dot=./; trigger || dot=
team; mkdir web; workload 1.0.0 > web/deployment.yaml; { echo ---; account a; } > web/rbac.yaml; printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ours\n' > web/ours.yaml
list ${dot}rbac.yaml ${dot}deployment.yaml ${dot}ours.yaml > web/kustomization.yaml; save copy
kustomize build web > /dev/null || die build
must adopt web $URL/web --original v1.0.0; save adopt
run update web@v1.0.1; cat web/kustomization.yaml >> "$W/out"
kustomize build web > "$W/built" 2>> "$W/out" || fault "the update listed a file twice, and broke the build"
grep -q 'web:1.0.1' "$W/built" && grep -q 'tier: b' "$W/built" || fault "the update did not arrive"
