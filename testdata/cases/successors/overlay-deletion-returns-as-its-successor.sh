#!/bin/bash
# A user expects: an Ingress that an overlay deletes does not return as an HTTPRoute in a clean update.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
publish() { { workload Deployment web; echo ---; object "$1" "$2" web; } > app/deploy/all.yaml; release "$3"; }
upstream; printf 'resources:\n- all.yaml\n' > app/deploy/kustomization.yaml
publish networking.k8s.io/v1 Ingress v1.0.0; publish gateway.networking.k8s.io/v1 HTTPRoute v1.0.1
get v1.0.0; mkdir prod; { object networking.k8s.io/v1 Ingress any; echo '$patch: delete'; } > prod/private.yaml
printf 'resources:\n- ../app\npatches:\n- path: private.yaml\n  target: {kind: Ingress}\n' > prod/kustomization.yaml; save overlay
must update app@v1.0.1 --format details
says 'prod removed the Ingress'
clean && fault "the route is published in a clean update"
exit 0
