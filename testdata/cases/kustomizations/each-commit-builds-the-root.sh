#!/bin/bash
# What must hold: with one commit for each package, `--fail-on-review` makes no commit at which the root
# kustomization fails. Upstream moves a ConfigMap from `store` to `api`: the root builds before and after
# both updates, but not after that of `api` alone.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need kustomize
catalog; mkdir api store
for name in api store; do workload Deployment $name > $name/app.yaml; done
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: regions\ndata:\n  first: north\n' > store/regions.yaml
lists app.yaml > api/kustomization.yaml; lists app.yaml regions.yaml > store/kustomization.yaml; release v1.0.0
git mv store/regions.yaml api/; lists app.yaml regions.yaml > api/kustomization.yaml; lists app.yaml > store/kustomization.yaml; release v1.0.1
team; for name in api store; do quietly get "$URL/$name@v1.0.0" apps/$name; done
lists api store > apps/kustomization.yaml; save copies; start=$(git rev-parse HEAD)
kustomize build apps > /dev/null || die "the root does not build"
record $PKG update --all @v1.0.1 --commit --fail-on-review; status=$?
[ $status = 0 ] || [ $status = 3 ] || fault "exit $status"
for commit in $(git rev-list "$start..HEAD"); do
  mkdir "$W/$commit" && git archive "$commit" | tar -x -C "$W/$commit" || die archive
  record kustomize build "$W/$commit/apps" || fault "the root does not build at one of the commits"
done
exit 0
