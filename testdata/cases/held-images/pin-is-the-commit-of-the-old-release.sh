#!/bin/bash
# A user expects: upstream's chart says `latest`, and the fork pins the image that was built from the
# commit of release-1.3.1. The update to release-1.4.0 does not run that image under the new templates unasked.
# CONTROL=1 leaves out the pin.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
chart_upstream; sed -i 's/tag: ""/tag: latest/' app/deploy/values.yaml
chart 1.3.1 1.3.1; release release-1.3.1
chart 1.4.0 1.4.0; release release-1.4.0
short() { git -C "$W/app" rev-parse --short=7 "$1"; }
get release-1.3.1
trigger && sed -i "s/tag: latest/tag: \"$(short release-1.3.1)\"/" app/values.yaml; save pin
must update app@release-1.4.0
updated app release-1.4.0
needs_review held-image
trigger && says "$(short release-1.4.0)"
exit 0
