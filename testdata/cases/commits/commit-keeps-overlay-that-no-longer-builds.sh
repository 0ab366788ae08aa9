#!/bin/bash
# A user expects: `update --commit` never leaves a commit of which it knows that production no longer builds,
# and a job can tell from the exit code that nothing was committed. Upstream drops a Deployment that an overlay patches. Needs kustomize.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need kustomize
catalog; mkdir shop; workload_at Deployment web > shop/web.yaml; workload_at Deployment mailer > shop/mailer.yaml
lists web.yaml mailer.yaml > shop/kustomization.yaml; release v1.0.0
workload_at Deployment web 1.0.1 > shop/web.yaml
if trigger; then rm shop/mailer.yaml; lists web.yaml > shop/kustomization.yaml; fi; release v1.0.1
team; quietly get "$URL/shop@v1.0.0" shop; mkdir prod
{ patch_of mailer; args --relay=smtp.example.org; } > prod/mailer.yaml
{ lists ../shop; printf 'patches:\n- path: mailer.yaml\n'; } > prod/kustomization.yaml; save start
kustomize build prod > /dev/null || die "prod does not build"
record $PKG update shop@v1.0.1 --commit; status=$?
checkout_head; kustomize build "$W/head/prod" > "$W/built" 2>> "$W/out" || fault "exit $status, and the new commit does not build"
grep -q web:1.0.1 "$W/built" && exit 0
trigger || fault "a working update is not committed"
[ $status != 0 ] || fault "nothing is committed, but the exit code is 0"
exit 0
