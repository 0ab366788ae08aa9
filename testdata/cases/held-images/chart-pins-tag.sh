#!/bin/bash
# A user expects: a review if their fork of a chart pins the tag, and upstream raises appVersion.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/held-images/helpers.bash" || exit 2
fork_chart; sed -i 's|example.org/notes|mirror.example.com/notes|' app/values.yaml
trigger && sed -i 's/tag: ""/tag: 2.1.0/' app/values.yaml
save fork
must update app@v1.0.1; needs_review held-image
trigger && says 'set `image.tag` to `2.1.4`'
trigger || clean || fault "a mirror alone keeps no version"
