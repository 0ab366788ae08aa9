#!/bin/bash
# A user expects: a review if their values pin the tag of a rendered chart, and upstream raises appVersion.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/held-images/helpers.bash" || exit 2
need helm
publish() { chart notes "$@"; helm package notes -d repo > /dev/null || die package; }
publish 1.0.0 2.1.0; publish 1.0.1 2.1.0; publish 1.0.2 2.1.4; serve_charts
team; printf 'image:\n  tag: 2.0.9\n' > values.yaml
must get --chart "$REPO/notes@1.0.0" app --values values.yaml; save get
must update app@1.0.1 --commit; clean || fault "a pin stops an update that raises no image"
must update app@1.0.2 --dry-run; says 'Verdict: review \(held-image\)'; says 'In `values.yaml`, set `image.tag` to `2.1.4`'
sed -i s/2.0.9/2.1.4/ values.yaml; save raise
must update app@1.0.2; clean || fault "following the hint does not end the review"
has app/notes.yaml notes:2.1.4
