#!/bin/bash
# A user expects: if upstream withdraws an image that their overlay pins, the update needs a review.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/held-images/helpers.bash" || exit 2
need kustomize
upstream
publish 1.1.0; release v1.1.0; publish 1.0.9; release v1.1.1
get v1.1.0; pin 'newTag: 1.1.0'
must update app@v1.1.1; says 'Verdict: review \(held-image\)'
