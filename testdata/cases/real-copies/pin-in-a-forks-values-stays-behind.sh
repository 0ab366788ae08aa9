#!/bin/bash
# A user expects: with preferNewer, a fork's tag for its mirror follows appVersion in each release, without
# a review, and in the update's own commit. The mirror spells the version with a `v`, which stays.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need helm
catalog; mkdir -p relay/templates
printf 'image:\n  repository: example.org/relay\n  pullPolicy: IfNotPresent\n  tag: ""\nlogLevel: info\n' > relay/values.yaml
workload Deployment relay | sed 's/image: .*/image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"/' > relay/templates/deployment.yaml
chart 1.4.0 3.4.0; release v1.4.0; chart 1.4.1 3.4.1; release v1.4.1; chart 1.4.2 3.4.2; release v1.4.2
new_team; quietly get "$URL/relay@v1.4.0" relay; prefer_newer
sed -i 's|example.org/relay|mirror.example.com/hardened/relay|' relay/values.yaml
v=; trigger && v=v && sed -i 's/tag: .*/tag: "v3.4.0"/' relay/values.yaml
save fork
for patch in 1 2; do
  record $PKG update relay@v1.4.$patch --commit --fail-on-review || fault "the update stops for an edit that it could make"
  helm template relay | grep -q "mirror.example.com/hardened/relay:${v}3.4.$patch\"" || fault "the chart has $(helm template relay | grep image:)"
  [ -z "$(git status --porcelain)" ] || fault "the commit lacks an edit"
done
exit 0
