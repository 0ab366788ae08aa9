#!/bin/bash
# What must hold: if the root kustomization pins an image that upstream raises, that package needs a
# review, and the other one is updated. The output of the root shows no change for the pinned package.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need kustomize
catalog; mkdir api store
for name in api store; do workload Deployment $name > $name/app.yaml; lists app.yaml > $name/kustomization.yaml; done; release v1.0.0
sed -i 's/:1.0.0/:1.0.1/' api/app.yaml store/app.yaml; release v1.0.1
team; for name in api store; do quietly get "$URL/$name@v1.0.0" apps/$name; done
lists api store > apps/kustomization.yaml; printf 'images:\n- name: example.org/store\n  newTag: 1.0.0\n' >> apps/kustomization.yaml; save copies
record $PKG update --all @v1.0.1 --fail-on-review; status=$?
kustomize build apps > "$W/built" || die build
grep -q api:1.0.1 "$W/built" || fault "the package without a pin was not updated"
[ $status = 3 ] || grep -q store:1.0.1 "$W/built" || fault "clean, but the store keeps its old image"
exit 0
