#!/bin/bash
# A user expects: upstream stamps each release's number into its archives, and only drops the `v` of the
# placeholder in Git. A fork with the old release's numbers runs the new image after the update.
# CONTROL=1 leaves out the trigger: the placeholder keeps its spelling.
. "$(dirname "$0")/../prelude.sh" || exit 2
chart_upstream; chart v0.0.1 v0.0.1; release v1.4.0
trigger && chart 0.0.1 v0.0.1
echo '          args: [--queue=disk]' >> "$T/deployment.yaml"; release v1.5.0
get v1.4.0; sed -i 's/v0\.0\.1/v1.4.0/' app/Chart.yaml; save 'Number the fork'
must update app@v1.5.0
has app/templates/deployment.yaml queue=disk
has app/Chart.yaml '^appVersion: "v1.5.0"$'
has app/Chart.yaml '^version: v1.5.0$'
clean || fault "the update stops"
exit 0
