#!/bin/bash
# A user expects: upstream stamps each release's number into its archives, and a fork sets only the image's tag.
# The tag follows the release, and no warning calls that a lost override.
# CONTROL=1 leaves out the trigger: the fork's `version` has the release's number too.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
chart_upstream; chart 0.0.1 v0.0.1; release v1.4.0
echo '          args: [--queue=disk]' >> "$T/deployment.yaml"; release v1.4.1
get v1.4.0; sed -i 's/tag: ""/tag: v1.4.0/' app/values.yaml
trigger || sed -i 's/^version: 0.0.1/version: 1.4.0/' app/Chart.yaml
save 'Choose the image'
must update app@v1.4.1 --build
has app/values.yaml 'tag: v1.4.1'
clean || fault "the update stops"
exit 0
