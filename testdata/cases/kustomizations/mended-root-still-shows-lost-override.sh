#!/bin/bash
# What must hold: an update that makes the root kustomization lose an override needs a review. The root
# does not build before `update --all`, and the first package mends it. So a build before all packages
# gives nothing to compare with, whereas the build between the two packages does.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need kustomize
catalog; mkdir api store
for name in api store; do workload Deployment $name > $name/app.yaml; done
lists app.yaml gone.yaml > api/kustomization.yaml; lists app.yaml > store/kustomization.yaml; release v1.0.0
lists app.yaml > api/kustomization.yaml; sed -i 's|example.org/store:|example.org/shop/store:|' store/app.yaml; release v1.0.1
team; for name in api store; do quietly get "$URL/$name@v1.0.0" apps/$name; done
lists api store > apps/kustomization.yaml; printf 'images:\n- name: example.org/store\n  newName: mirror.example.com/store\n' >> apps/kustomization.yaml; save copies
kustomize build apps > /dev/null 2>&1 && die "the root builds"
record $PKG update --all @v1.0.1 --fail-on-review; status=$?
[ $status = 0 ] || [ $status = 3 ] || fault "exit $status"
kustomize build apps > "$W/built" 2>> "$W/out" || fault "the update that mends the root was not written"
grep -q mirror.example.com/store "$W/built" || fault "the store no longer comes from the mirror, without a review"
exit 0
