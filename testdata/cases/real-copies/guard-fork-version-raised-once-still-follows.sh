#!/bin/bash
# A user expects: a team that once raised the patch of upstream's chart version has no numbering of its own.
# With preferNewer it gets upstream's higher version without a review; without, it gets that or a review.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need helm
catalog; mkdir -p relay/templates
printf 'image:\n  repository: example.org/relay\n  pullPolicy: IfNotPresent\n  tag: ""\nlogLevel: info\n' > relay/values.yaml
workload Deployment relay | sed 's/image: .*/image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"/' > relay/templates/deployment.yaml
chart 1.4.0 3.4.0; release v1.4.0; chart 1.5.0 3.4.1; release v1.5.0
new_team; quietly get "$URL/relay@v1.4.0" relay; set_version 1.4.1; save fork
record $PKG update relay@v1.5.0 --fail-on-review
case $? in 3) ;; 0) [ "$(field version)" = 1.5.0 ] || fault "clean, and the chart of 1.5.0 calls itself $(field version)";; *) fault "the update fails";; esac
git reset -q --hard; prefer_newer; save policy
record $PKG update relay@v1.5.0 --fail-on-review || fault "the update stops with preferNewer"
[ "$(field version)" = 1.5.0 ] || fault "with preferNewer, the version is $(field version)"
exit 0
