#!/bin/bash
# A user expects: upstream's Chart.yaml has a placeholder, and the fork's appVersion names the team's own
# build, which is no release of upstream. An update does not replace it and call that clean.
. "$(dirname "$0")/../prelude.sh" || exit 2
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\nappVersion: "%s"\n' "$1" "$2" > relay/Chart.yaml; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates; printf 'image: example.org/relay\nport: 25\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
chart 0.0.0 0.0.0; release v1.4.0; cp -r relay "$W/copy"
echo 'timeout: 30' >> relay/values.yaml; release v1.5.0
cd "$W"; team; cp -r "$W/copy" relay; chart 7.0.3 2031.2.0; save copy
quietly adopt relay "$U/app.git/relay" --original v1.4.0; save adopt; run update relay@v1.5.0 || fault "the update fails"
grep -q '2031.2.0' relay/Chart.yaml || ! clean || fault "the team's build was replaced"
grep -q '^version: .*\b1\.5\.0' relay/Chart.yaml && clean && fault "the fork's own number fell to upstream's"
exit 0
