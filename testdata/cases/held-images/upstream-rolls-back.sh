#!/bin/bash
# A user expects: if upstream withdraws an image that their overlay pins, the update needs a review.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
publish() { deployment web example.org/web:$1 | sed "s/^  name: web/&\n  namespace: store/" > app/deploy/web.yaml; }
pin() { mkdir live; printf "resources: [../app]\nimages: [{name: example.org/web, %s}]\n" "$1" > live/kustomization.yaml; save pin; }
upstream; echo "resources: [web.yaml]" > app/deploy/kustomization.yaml
publish 1.1.0; release v1.1.0; publish 1.0.9; release v1.1.1
get v1.1.0; pin 'newTag: 1.1.0'
must update app@v1.1.1; says 'Verdict: review \(held-image\)'
