#!/bin/bash
# A user expects: under the strict verdict, which `setup` writes, a chart's patch that only raises its image goes through.
# Upstream has the digest of a second variant of that image beside the first, under a key of its own. Needs Helm.
# CONTROL=1 leaves out the trigger: there is only `digest`.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
sum() { echo "$1" | sha256sum | cut -c1-64; }
chart() {
  printf 'apiVersion: v2\nname: relay\nversion: %s\nappVersion: "%s"\n' "$1" "$1" > relay/Chart.yaml
  printf 'image:\n  repository: example.org/relay\n  tag: %s\n  slim: false\n  digest: sha256:%s\n' "$1" "$(sum "$1")" > relay/values.yaml
  ! trigger || printf '  digestSlim: sha256:%s\n' "$(sum "slim $1")" >> relay/values.yaml
}
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates
workload Deployment relay | sed 's#image: .*#image: "{{ .Values.image.repository }}:{{ .Values.image.tag }}@{{ if .Values.image.slim }}{{ .Values.image.digestSlim }}{{ else }}{{ .Values.image.digest }}{{ end }}"#' > relay/templates/deployment.yaml
chart 1.4.0; release v1.4.0; cp -r relay "$W/copy"; chart 1.4.1; release v1.4.1
cd "$W"; team; cp -r "$W/copy" relay; sed -i 's/^spec:/spec:\n  minReadySeconds: 10/' relay/templates/deployment.yaml
printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nmetadata:\n  name: update-policy\nverdict: strict\npreferNewer: true\n' > pkgupdate.policy
save copy; quietly adopt relay "$U/app.git/relay" --original v1.4.0; save adopt; run update relay@v1.4.1 || fault "the update fails"
clean || fault "a needless stop"
helm template relay relay | grep -q "relay:1.4.1@sha256:$(sum 1.4.1)" || fault "the chart does not deploy the release"
exit 0
