#!/bin/bash
# A user expects: under the strict verdict, which `setup` writes, a chart's patch that only raises its image goes through.
# The chart lies in the program's repository, so the tags have the program's number, and the chart has a different one.
# Needs Helm. CONTROL=1 leaves out the trigger: both have the same number.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
line=1.4; trigger && line=0.9
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\nappVersion: "1.4.%s"\n' "$line.$1" "$1" > relay/Chart.yaml; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates; printf 'image: example.org/relay\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
chart 0; release v1.4.0; cp -r relay "$W/copy"; chart 1; release v1.4.1
cd "$W"; team; cp -r "$W/copy" relay; sed -i 's/^spec:/spec:\n  minReadySeconds: 10/' relay/templates/deployment.yaml
printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nmetadata:\n  name: update-policy\nverdict: strict\npreferNewer: true\n' > pkgupdate.policy
save copy; quietly adopt relay "$U/app.git/relay" --original v1.4.0; save adopt; run update relay@v1.4.1 || fault "the update fails"
clean || fault "a needless stop"
helm template relay relay | grep -q 'relay:1.4.1' || fault "the chart does not deploy the release"
exit 0
