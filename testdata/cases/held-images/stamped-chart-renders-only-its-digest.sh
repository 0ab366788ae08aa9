#!/bin/bash
# A user expects: upstream stamps each release's number and digest into its archives, and the chart renders a
# digest without the tag. A fork of such an archive keeps the old digest, so its update needs a review.
# CONTROL=1 leaves out the trigger: the fork has no digest.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
chart_upstream; chart 0.0.1 v0.0.1; echo '  digest: ""' >> "$T/../values.yaml"
version='{{ with .Values.image.digest }}@{{ . }}{{ else }}:{{ .Chart.AppVersion }}{{ end }}'
deployment notes "\"{{ .Values.image.repository }}$version\"" > "$T/deployment.yaml"; release v1.4.0
echo '          args: [--queue=disk]' >> "$T/deployment.yaml"; release v1.4.1
get v1.4.0; sed -i 's/0\.0\.1/1.4.0/' app/Chart.yaml
trigger && sed -i "s/digest: \"\"/digest: sha256:$(printf 'ab%.0s' {1..32})/" app/values.yaml
save 'Copy the archive'
must update app@v1.4.1 --build
has app/templates/deployment.yaml queue=disk
needs_review held-image
trigger || clean || fault "the update stops without a digest"
exit 0
