#!/bin/bash
# A user expects: no advice to use server-side apply if their Application already does.
# CONTROL=1 leaves out the trigger: the CRD stays below the limit.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/argo-cd/helpers.bash" || exit 2
size=1001; trigger && size=1200
catalog; web 1.0.0; crd Gadget 1000 > web/crd.yaml; release v1.0.0; web 1.0.1; crd Gadget $size > web/crd.yaml; release v1.0.1
team; application '' ServerSideApply=true; fetch; update
clean || fault "a review for a size that server-side apply accepts"
exit 0
