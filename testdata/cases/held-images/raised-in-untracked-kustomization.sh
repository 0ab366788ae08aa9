#!/bin/bash
# A user expects: a review if upstream raises the tag only in a kustomization that their joined copy lacks.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; map settings 'size: small' > app/deploy/settings.yaml
publish() {
  echo 'resources: [settings.yaml, web.yaml]' > app/deploy/kustomization.yaml
  if trigger; then
    deployment web example.org/web > app/deploy/web.yaml
    echo "images: [{name: example.org/web, newTag: $1}]" >> app/deploy/kustomization.yaml
  else deployment web example.org/web:$1 > app/deploy/web.yaml; fi
  release $1
}
publish v1.4.0; publish v1.4.1
team; mkdir app; { map settings 'size: small'; deployment web example.org/web:v1.4.0; } > app/all.yaml; save copy
must adopt app "$U/app.git/deploy" --original v1.4.0; save track
must update app@v1.4.1; needs_review held-image
trigger && says 'In `app/all.yaml`, set the image to `example.org/web:v1.4.1`'
trigger || has app/all.yaml web:v1.4.1
