#!/bin/bash
# A user expects: a review if their fork of a chart pins a digest, which decides although the tag rises.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/held-images/helpers.bash" || exit 2
fork_chart
trigger && sed -i "s/digest: \"\"/digest: sha256:$(printf 'ab%.0s' {1..32})/" app/values.yaml
save fork
must update app@v1.0.1; needs_review held-image; has app/Chart.yaml 2.1.4
