#!/bin/bash
# A user expects: a fork at 1.4.0-acme.1, with one line that the next release has too, is adopted at 1.4.0.
# Its first update then brings the new appVersion.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
chart() { printf 'apiVersion: v2\nname: relay\ndescription: An invented service\ntype: application\nversion: %s\nappVersion: "%s"\n' "$1" "$2" > relay/Chart.yaml; }
catalog; mkdir -p relay/templates
printf 'image: example.org/relay\nreplicas: 1\nport: 25\nlogLevel: info\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: relay\ndata:\n  level: {{ .Values.logLevel }}\n' > relay/templates/config.yaml
chart 1.4.0 3.4.0; release relay-1.4.0; cp -r relay "$W/copy"
echo '  retries: "3"' >> relay/templates/config.yaml; chart 1.5.0 3.5.0; release relay-1.5.0
echo 'timeout: 30' >> relay/values.yaml; chart 1.5.1 3.5.0; release relay-1.5.1
new_team; cp -r "$W/copy" relay; echo '  retries: "3"' >> relay/templates/config.yaml
trigger && set_version 1.4.0-acme.1
save copy; record $PKG adopt relay "$URL/relay" || fault "the fork is refused"; save adopt
record $PKG update relay@relay-1.5.1 || fault "the update fails"
grep -q timeout relay/values.yaml || fault "the release is missing"
[ "$(field appVersion)" = 3.5.0 ] || fault "the old appVersion counts as the team's edit, so the old image stays"
exit 0
