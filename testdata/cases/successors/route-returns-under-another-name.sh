#!/bin/bash
# A user expects: an Ingress that they unlisted, deleted in an overlay or protected gets no HTTPRoute for its host in a clean update, whatever that is called.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
upstream; D=$W/app/deploy; workload Deployment web > "$D/web.yaml"
{ object networking.k8s.io/v1 Ingress web; echo 'spec: {rules: [{host: shop.example.org}]}'; } > "$D/ingress.yaml"
printf 'resources:\n- web.yaml\n- ingress.yaml\n' > "$D/kustomization.yaml"; release v1.0.0
rm "$D/ingress.yaml"; sed -i s/ingress/route/ "$D/kustomization.yaml"
{ object gateway.networking.k8s.io/v1 HTTPRoute shop; echo 'spec: {hostnames: [shop.example.org]}'; } > "$D/route.yaml"; release v1.0.1
get v1.0.0
must update app@v1.0.1 --dry-run --protect Ingress/web; says 'both will be'
mkdir prod; { object networking.k8s.io/v1 Ingress any; echo '$patch: delete'; } > prod/private.yaml
printf 'resources:\n- ../app\npatches:\n- path: private.yaml\n  target: {kind: Ingress}\n' > prod/kustomization.yaml; save overlay
must update app@v1.0.1 --dry-run --format details; says 'prod removed the Ingress'
rm -r prod; sed -i /ingress/d app/kustomization.yaml; save unlisted
must update app@v1.0.1 --dry-run; says deleted-returns
exit 0
