#!/bin/bash
# A user expects: a warning if upstream's kustomization moves a pod to a new namespace, and their overlay's ConfigMap stays.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
upstream; deployment web example.org/web:1 > app/deploy/web.yaml
printf 'namespace: old\nresources: [web.yaml]\n' > app/deploy/kustomization.yaml; release v1.0.0
sed -i s/old/new/ app/deploy/kustomization.yaml; release v1.1.0
get v1.0.0; mkdir live; map site 'a: b' | sed 's/name: site/&\n  namespace: old/' > live/site.yaml
echo 'resources: [../app, site.yaml]' > live/kustomization.yaml
echo '          envFrom: [{configMapRef: {name: site}}]' >> app/web.yaml; save overlay
must update app@v1.1.0; says 'now references ConfigMap `site` in namespace `new`'
