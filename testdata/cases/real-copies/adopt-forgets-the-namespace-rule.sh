#!/bin/bash
# A user expects: after a plain adopt, a copy without upstream's namespace takes a new image. The team keeps
# the files in two folders, and has one patch for the Deployment.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need kustomize
catalog; mkdir meter
workload Deployment meter | in_namespace > meter/deployment.yaml
printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: meter\n' | in_namespace > meter/account.yaml
printf 'apiVersion: v1\nkind: Service\nmetadata:\n  name: meter\nspec:\n  selector:\n    app: meter\n  ports:\n  - port: 8080\n' | in_namespace > meter/service.yaml
printf 'apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata:\n  name: meter\nrules:\n- apiGroups: [""]\n  resources: [nodes]\n  verbs: [list]\n' > meter/role.yaml
release v1.0.0; cp -r meter "$W/copy"
split() {
  new_team; mkdir -p meter/cluster meter/namespaced; cp "$W"/copy/role.yaml meter/cluster; cp "$W"/copy/{deployment,account,service}.yaml meter/namespaced
  printf 'apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources:\n- role.yaml\n' > meter/cluster/kustomization.yaml
  printf 'apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources:\n- deployment.yaml\n- account.yaml\n- service.yaml\n' > meter/namespaced/kustomization.yaml
}
sed -i 's/1.0.0/1.0.1/' meter/deployment.yaml; release v1.0.1
split; trigger && sed -i '/^  namespace:/d' meter/namespaced/*.yaml
printf 'patches:\n- path: patch.yaml\n  target:\n    kind: Deployment\n' >> meter/namespaced/kustomization.yaml
{ workload_head Deployment meter; echo '  replicas: 3'; } > meter/namespaced/patch.yaml
save copy; quietly adopt meter "$URL/meter"; save adopt
record $PKG update meter@v1.0.1 --fail-on-review || fault "the update stops, although only an image changes"
kustomize build meter/namespaced > "$W/built" || fault "the build fails"
grep -q meter:1.0.1 "$W/built" && grep -q 'replicas: 3' "$W/built" || fault "the image or the patch is missing"
exit 0
