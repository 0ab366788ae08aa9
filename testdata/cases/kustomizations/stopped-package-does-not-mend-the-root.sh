#!/bin/bash
# What must hold: `update --all --fail-on-review` leaves a root kustomization that builds. Upstream moves
# a ConfigMap from `store` to `api`. The update of `store` stops for a different reason, so it cannot
# make room for the new copy in `api`, although the two updates would build together.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need kustomize
catalog; mkdir api store
for name in api store; do workload Deployment $name > $name/app.yaml; done
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: regions\ndata:\n  first: north\n' > store/regions.yaml
lists app.yaml > api/kustomization.yaml; lists app.yaml regions.yaml > store/kustomization.yaml; release v1.0.0
git mv store/regions.yaml api/; lists app.yaml regions.yaml > api/kustomization.yaml; lists app.yaml > store/kustomization.yaml
printf '        args: ["--workers=4"]\n' >> store/app.yaml; release v1.0.1
team; for name in api store; do quietly get "$URL/$name@v1.0.0" apps/$name; done
printf '        args: ["--workers=9"]\n' >> apps/store/app.yaml
lists api store > apps/kustomization.yaml; save copies
kustomize build apps > /dev/null || die "the root does not build"
record $PKG update --all @v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] || fault "exit $status, although both sides set the workers"
grep -q workers=9 apps/store/app.yaml || fault "the stopped package was written"
record kustomize build apps || fault "the packages that were written break the root"
exit 0
