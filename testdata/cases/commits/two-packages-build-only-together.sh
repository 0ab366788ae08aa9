#!/bin/bash
# A user expects: two packages that build only if both are updated can be committed in one commit.
# A patch in one of them follows a Deployment that is renamed in the other. Needs kustomize.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need kustomize
version() { workload_at Deployment $1 $2 > core/app.yaml; { patch_of $1; args --trace; } > tracing/patch.yaml; release v$2; }
catalog; mkdir core tracing; lists app.yaml > core/kustomization.yaml
printf 'apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\npatches:\n- path: patch.yaml\n' > tracing/kustomization.yaml
version gate 1.0.0; version gateway 1.1.0
team; quietly get "$URL/core@v1.0.0" core; quietly get "$URL/tracing@v1.0.0" tracing; mkdir prod
{ lists ../core; printf 'components:\n- ../tracing\n'; } > prod/kustomization.yaml; save start
kustomize build prod > /dev/null || die "prod does not build"
record $PKG update core@v1.1.0 tracing@v1.1.0 --one-commit || fault "the update exits $?"
checkout_head; kustomize build "$W/head/prod" > "$W/built" 2>> "$W/out" || fault "HEAD does not build"
grep -q gateway:1.1.0 "$W/built" && grep -q -e --trace "$W/built" || fault "HEAD lacks one of the updates"
exit 0
