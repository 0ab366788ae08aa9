#!/bin/bash
# A user expects: a walk reaches a release that builds, although one of upstream's commits on the way does not. Needs kustomize.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need kustomize
catalog; mkdir shop; workload_at Deployment web > shop/web.yaml; lists web.yaml > shop/kustomization.yaml; release v1.0.0
lists web.yaml mailer.yaml > shop/kustomization.yaml; save "List the mailer"
workload_at Deployment mailer > shop/mailer.yaml; release v1.0.1
team; quietly get "$URL/shop@v1.0.0" shop; save start
record $PKG update shop@v1.0.1 --walk || fault "the walk exits $?"
checkout_head; kustomize build "$W/head/shop" | grep -q mailer:1.0.0 || fault "HEAD lacks the release"
exit 0
