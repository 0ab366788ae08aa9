#!/bin/bash
# A user expects: their rebuild 2024.5.1 does not count as a later version than upstream's 1.1.0.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/held-images/helpers.bash" || exit 2
need kustomize
upstream
publish 1.0.0; release v1.0.0; publish 1.1.0; release v1.1.0
get v1.0.0; pin 'newName: registry.example.net/web, newTag: 2024.5.1'
must update app@v1.1.0; says 'Verdict: review \(held-image\)'
