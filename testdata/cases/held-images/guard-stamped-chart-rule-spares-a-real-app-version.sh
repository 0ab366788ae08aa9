#!/bin/bash
# A user expects: chart 1.4.0 happens to run the program 1.4.0. Chart 1.4.1 only mends a template, and runs the same program.
# My fork keeps that `appVersion`, since there is no image 1.4.1, and the update is clean. Needs helm.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\nappVersion: "1.4.0"\n' $1 > relay/Chart.yaml; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates; printf 'image: example.org/relay\nport: 25\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml; chart 1.4.0; release v1.4.0
echo '        imagePullPolicy: IfNotPresent' >> relay/templates/deployment.yaml; chart 1.4.1; release v1.4.1
cd "$W"; team; quietly get "$U/app.git/relay@v1.4.0" relay; sed -i 's/^spec:/&\n  minReadySeconds: 10/' relay/templates/deployment.yaml; save ours
run update relay@v1.4.1 --fail-on-review || fault "the update stops"
helm template relay relay | grep -q 'relay:1.4.0' || fault "the image has a tag that upstream never built"
exit 0
