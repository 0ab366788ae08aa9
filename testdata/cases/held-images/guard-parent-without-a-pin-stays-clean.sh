#!/bin/bash
# A user expects: my chart has an edited copy of a chart in `charts/`, and my values.yaml only sends its image to my mirror.
# The tag follows the copy, so a patch goes through. Needs Helm.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\nappVersion: "%s"\n' "$1" "$1" > relay/Chart.yaml; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates; printf 'image:\n  repository: example.org/relay\n  tag: ""\n' > relay/values.yaml
workload Deployment relay | sed 's#image: .*#image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"#' > relay/templates/deployment.yaml
chart 1.4.0; release v1.4.0; cp -r relay "$W/copy"; chart 1.4.1; release v1.4.1
cd "$W"; team; mkdir -p mail/charts; cp -r "$W/copy" mail/charts/relay
sed -i 's/^spec:/spec:\n  minReadySeconds: 10/' mail/charts/relay/templates/deployment.yaml
printf 'apiVersion: v2\nname: mail\nversion: 0.1.0\n' > mail/Chart.yaml
printf 'relay:\n  image:\n    repository: mirror.example.org/relay\nother:\n  image:\n    tag: 1.4.0\n' > mail/values.yaml
save copy; quietly adopt mail/charts/relay "$U/app.git/relay" --original v1.4.0; save adopt; run update mail/charts/relay@v1.4.1 || fault "the update fails"
clean || fault "a needless stop"
helm template mail mail | grep -q 'mirror.example.org/relay:1.4.1' || fault "my chart does not deploy the release"
exit 0
