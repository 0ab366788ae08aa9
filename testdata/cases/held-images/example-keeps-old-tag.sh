#!/bin/bash
# A user expects: a pin of a raised image needs a review, also if upstream forgot to raise an example.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/held-images/helpers.bash" || exit 2
need kustomize
upstream
mkdir app/deploy/examples; deployment demo example.org/web:1.0.0 > app/deploy/examples/demo.yaml
echo 'resources: [demo.yaml]' > app/deploy/examples/kustomization.yaml
publish 1.0.0; release v1.0.0; publish 1.1.0; release v1.1.0
get v1.0.0; pin 'newTag: 1.0.0'
must update app@v1.1.0; says 'Verdict: review \(held-image\)'
