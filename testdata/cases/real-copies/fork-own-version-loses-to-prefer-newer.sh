#!/bin/bash
# A user expects: with the policy that `setup` writes, a fork with its own numbers takes upstream's patch
# without a review, and keeps its numbering, whether that is above or below upstream's.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need helm
catalog; mkdir -p relay/templates
printf 'image:\n  repository: example.org/relay\n  pullPolicy: IfNotPresent\n  tag: ""\nlogLevel: info\n' > relay/values.yaml
workload Deployment relay | sed 's/image: .*/image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"/' > relay/templates/deployment.yaml
chart 4.15.0 3.4.0; release v4.15.0; chart 4.15.1 3.4.1; release v4.15.1
for own in 6.2 4.3; do
  new_team; quietly get "$URL/relay@v4.15.0" relay; prefer_newer 'verdict: strict\n'
  trigger && set_version $own.0; save fork
  record $PKG update relay@v4.15.1 --fail-on-review || { FAULTS="${FAULTS:-} $own.0 stops;"; continue; }
  [ "$(field appVersion)" = 3.4.1 ] || fault "the release is missing"
  trigger && case $(field version) in $own.*) ;; *) FAULTS="${FAULTS:-} $own.0 becomes $(field version);";; esac
done
[ -z "${FAULTS:-}" ] || fault "$FAULTS"
exit 0
