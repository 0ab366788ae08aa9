#!/bin/bash
# A user expects: a protected resource or file keeps its image, and the update is clean.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
upstream; echo 'resources: [web.yaml, settings.yaml]' > app/deploy/kustomization.yaml
publish() { deployment web example.org/web:$1 > app/deploy/web.yaml; map settings "size: $2" > app/deploy/settings.yaml; release v$1; }
publish 1.0.0 small; publish 1.1.0 large
get v1.0.0; git tag fetched
for place in Deployment/web web.yaml; do
  git reset -q --hard fetched; must protect --package app $place; save protect
  must update app@v1.1.0; clean || fault "the update stops for an image that the protection of $place keeps"
  has app/web.yaml web:1.0.0; has app/settings.yaml large
done
