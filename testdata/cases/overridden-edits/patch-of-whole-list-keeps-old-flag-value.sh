#!/bin/bash
# A user expects: a review if upstream moves a port, and the overlay's patch still has the old flag, which it only repeated
# in order to add another. The next release needs none, since the value is the team's own by then.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need kustomize
version() { { workload Deployment web; args --log=info "--port=$2"; printf '        ports:\n        - containerPort: %s\n' "$2"; } > shop/web.yaml; release "$1"; }
catalog; mkdir shop; lists web.yaml > shop/kustomization.yaml; version v1.0.0 4443; version v1.0.1 10250; version v1.0.2 10251
team; quietly get "$URL/shop@v1.0.0" shop; mkdir prod
{ patch_of web; args --log=info --port=4443 --region=north; } > prod/flags.yaml
{ lists ../shop; printf 'patches:\n- path: flags.yaml\n'; } > prod/kustomization.yaml; save start
must update shop@v1.0.1; says "old value"; needs_review warning; save update
must update shop@v1.0.2; clean || fault "the same flag stops a second update"
