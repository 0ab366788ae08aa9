#!/bin/bash
# A user expects: the strict verdict still stops a chart's patch that changes a default which my deployer may rely on,
# or that needs a newer cluster, although the render with default values changes only the image. Needs Helm.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
chart() { printf 'apiVersion: v2\nname: relay\nversion: 0.9.%s\nappVersion: "1.4.%s"\nkubeVersion: ">=%s"\n' "$1" "$1" "$2" > relay/Chart.yaml
  printf 'image: example.org/relay\nauth:\n  enabled: false\n  digestAlgorithm: %s\n' "$3" > relay/values.yaml; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates
{ workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|'
  printf '        {{- if .Values.auth.enabled }}\n        args: [--hash={{ .Values.auth.digestAlgorithm }}]\n        {{- end }}\n'; } > relay/templates/deployment.yaml
chart 0 1.20.0-0 md5; release v1.4.0; cp -r relay "$W/copy"; chart 1 1.20.0-0 sha256; release v1.4.1; chart 2 1.30.0-0 sha256; release v1.4.2
cd "$W"; team; cp -r "$W/copy" relay; sed -i 's/^spec:/spec:\n  minReadySeconds: 10/' relay/templates/deployment.yaml
printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nmetadata:\n  name: update-policy\nverdict: strict\npreferNewer: true\n' > pkgupdate.policy
save copy; quietly adopt relay "$U/app.git/relay" --original v1.4.0; save adopt
about() { python3 -c 'import json, sys; sys.exit(not any(sys.argv[2] in json.dumps(r) for r in json.load(open(sys.argv[1]))["verdict"]["reasons"]))' "$W/out" "$1"; }
run update relay@v1.4.1 --format=json || fault "the update fails"; about digestAlgorithm || fault "no reason names the changed default"; save first
run update relay@v1.4.2 --format=json || fault "the update fails"; about kubeVersion || fault "no reason names the newer cluster"
exit 0
