#!/bin/bash
# A user expects: `@latest` brings the next release of the series that the copy follows. Before that, upstream
# had other tags for the chart, with a higher version. It now leaves 0.0.0 there, or uses the program's number.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need helm
catalog; mkdir -p relay/templates
printf 'image:\n  repository: example.org/relay\n  pullPolicy: IfNotPresent\n  tag: ""\nlogLevel: info\n' > relay/values.yaml
workload Deployment relay | sed 's/image: .*/image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"/' > relay/templates/deployment.yaml
for next in 0.0.0 1.; do
  cd "$W/app"; rm -rf .git "$W/team" "$W/cache"; git init -q
  number() { [ $next = 0.0.0 ] && echo $next || echo "1.$1"; }
  chart 4.2.0 1.2.0; release helm-chart-4.2.0
  chart "$(number 3.0)" 1.3.0; release v1.3.0; chart "$(number 3.1)" 1.3.1; release v1.3.1
  new_team; quietly get "$URL/relay@v1.3.0" relay; save get
  record $PKG update relay@latest
  [ "$(field appVersion)" = 1.3.1 ] || FAULTS="${FAULTS:-} $(field appVersion) (version $(number 3.1));"
done
[ -z "${FAULTS:-}" ] || fault "instead of 1.3.1, the copy has$FAULTS"
exit 0
