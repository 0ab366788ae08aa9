#!/bin/bash
# A user expects: a review if their mirror in a base keeps upstream's overlay from raising the tag.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
upstream; mkdir app/deploy/{base,prod}; deployment web example.org/web:1.0.0 > app/deploy/base/web.yaml
echo 'resources: [web.yaml]' > app/deploy/base/kustomization.yaml
printf 'resources:\n- ../base\nimages:\n- name: example.org/web\n  newTag: 1.0.0\n' > app/deploy/prod/kustomization.yaml
release v1.0.0; sed -i s/1.0.0/1.0.1/ app/deploy/prod/kustomization.yaml; release v1.0.1
get v1.0.0; mirror=mirror.example.net/example.org/web
if trigger; then echo "images: [{name: example.org/web, newName: $mirror}]" >> app/base/kustomization.yaml
else echo "  newName: $mirror" >> app/prod/kustomization.yaml; fi
save mirror
must update app@v1.0.1; needs_review held-image
if trigger; then  # follow the hint
  says 'In `app/prod/kustomization.yaml`, append'
  echo "- $(grep -o '{name: [^}]*}' "$W/out")" >> app/prod/kustomization.yaml
fi
kustomize build app/prod | grep -q $mirror:1.0.1 || fault "the old version is deployed"
