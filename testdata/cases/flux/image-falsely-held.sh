#!/bin/bash
# A user expects: no held-image if Flux's `images` sets only a mirror, and the kustomization sets the tag. Since 2.9.3,
# Flux merges the two entries, and deploys mirror.example.org/web:1.0.1.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/flux/helpers.bash"
upstream; web 1.0.0 > web.yaml; tag() { list web.yaml; printf 'images:\n- name: example.com/web\n  newTag: %s\n' $1; }
tag 1.0.0 > kustomization.yaml; release v1.0.0; tag 1.0.1 > kustomization.yaml; release v1.0.1
fetch; flux ./apps/web > clusters/web.yaml
trigger && echo '  images: [{name: example.com/web, newName: mirror.example.org/web}]' >> clusters/web.yaml
update
grep -q held-image "$W/out" && fault 'held-image, but Flux deploys 1.0.1'
exit 0
