#!/bin/bash
# A user expects: `resolve` finishes a deletion by both branches in a values file and a respelled list,
# but asks if the Ingress that I deleted returns as an HTTPRoute.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; D=app/deploy; printf 'size: small\nlegacy: old\nzone: north\n' > $D/values.yaml
{ workload Deployment web; echo ---; object networking.k8s.io/v1 Ingress web; } > $D/all.yaml
{ spec_of Deployment web; echo '  replicas: 2'; } > $D/size.yaml
printf 'resources:\n- all.yaml\npatchesStrategicMerge:\n- size.yaml\n' > $D/kustomization.yaml; release v1.0.0
printf 'size: large\nzone: north\n' > $D/values.yaml; workload Deployment web web:1.0.1 > $D/all.yaml
object gateway.networking.k8s.io/v1 HTTPRoute web > $D/route.yaml
printf 'resources:\n- all.yaml\n- route.yaml\npatches:\n- path: size.yaml\n' > $D/kustomization.yaml; release v1.0.1
get_with_driver v1.0.0; git switch -qc update; quietly update app@v1.0.1; save update; git switch -q main
printf 'size: small\nzone: south\n' > app/values.yaml; sed -i '/^---/,$d' app/all.yaml
{ object apps/v1 Deployment web; echo '  labels: {cost-center: 4711}'; } > app/own.yaml
echo '- own.yaml' >> app/kustomization.yaml; save edits
record git merge update && fault "the merge does not stop"
run resolve; says 'in place of Ingress'
staged app/values.yaml 'size: large'; staged app/values.yaml 'zone: south'; staged app/kustomization.yaml '^- own.yaml'
[ "$(git diff --name-only --diff-filter=U)" = app/all.yaml ] || fault "other files are open"
exit 0
