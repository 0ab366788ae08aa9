#!/bin/bash
# A user expects: if the team moved only one resource to its own namespace, adopt and update move no other,
# and upstream's new resource stays in upstream's namespace.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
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
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: meter-settings\ndata:\n  level: info\n' | in_namespace > meter/settings.yaml; release v1.0.1
new_team; cp -r "$W/copy" meter; sed -i 's/kube-system/probes/' meter/account.yaml
save copy; quietly adopt meter "$URL/meter"; save adopt
record $PKG update meter@v1.0.1 || fault "the update fails"
for file in deployment service settings; do grep -q 'namespace: kube-system' meter/$file.yaml || fault "$file.yaml was moved"; done
grep -q 'namespace: probes' meter/account.yaml || fault "the team's edit is lost"
exit 0
