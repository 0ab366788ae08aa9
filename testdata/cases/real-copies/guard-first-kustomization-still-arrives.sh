#!/bin/bash
# A user expects: a copy without a kustomization of its own gets upstream's first one, which sets the image.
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
printf 'resources:\n- role.yaml\n- account.yaml\n- deployment.yaml\n- service.yaml\nimages:\n- name: example.org/meter\n  newTag: 1.0.1\n' > meter/kustomization.yaml; release v1.0.1
new_team; quietly get "$URL/meter@v1.0.0" meter; save copy
record $PKG update meter@v1.0.1 || fault "the update fails"
kustomize build meter | grep -q meter:1.0.1 || fault "the new image is not built"
exit 0
