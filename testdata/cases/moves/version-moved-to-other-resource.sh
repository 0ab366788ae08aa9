#!/bin/bash
# A user expects: upstream's new chart version arrives, or the update asks for a review.
# Here the team moved the version from the HelmRelease to an OCIRepository, as Flux advises.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
catalog; mkdir app; with_chart 3.4.0 > app/release.yaml; release v1.0.0
with_chart 3.4.1 > app/release.yaml; release v1.0.1
team; must get $URL/app@v1.0.0 app; save get
if trigger; then with_reference > app/release.yaml; artifact 3.4.0 > app/source.yaml; fi; save edit
update app@v1.0.1
grep -q 3.4.1 app/*.yaml || is_review || fault "the chart stays at 3.4.0, and the update is clean"
exit 0
