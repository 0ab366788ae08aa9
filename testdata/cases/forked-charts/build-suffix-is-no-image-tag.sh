#!/bin/bash
# A user expects: the version 1.0.0+acme.1 needs a review only if an image's tag has that suffix.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm; chart_upstream
chart 1.0.0 1.0.0; release v1.0.0; chart 1.0.1 1.0.1; release v1.0.1
get v1.0.0; sed -i 's/^version:.*/version: 1.0.0+acme.1/' app/Chart.yaml; save fork
must update app@v1.0.1 --dry-run; clean || fault "no image takes the chart's version"
sed -i 's/default .Chart.AppVersion/default .Chart.Version | replace `+` `_`/' app/templates/deployment.yaml; save tag
must update app@v1.0.1 --dry-run; needs_review not-checked
exit 0
