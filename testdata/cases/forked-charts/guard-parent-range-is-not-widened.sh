#!/bin/bash
# A user expects: the team's chart accepts only 1.4.x of its copy, on purpose. An update of the copy to 1.5.0
# does not change that range, and is not clean.
. "$(dirname "$0")/../prelude.sh" || exit 2
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\nappVersion: "%s"\n' "$1" "$1" > relay/Chart.yaml; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates; printf 'image: example.org/relay\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
chart 1.4.0; release v1.4.0; cp -r relay "$W/copy"; chart 1.5.0; release v1.5.0
cd "$W"; team; mkdir -p mail/vendor; cp -r "$W/copy" mail/vendor/relay
printf 'apiVersion: v2\nname: mail\nversion: 0.1.0\ndependencies:\n- name: relay\n  version: ~1.4.0\n  repository: file://vendor/relay\n' > mail/Chart.yaml
save copy; quietly adopt mail/vendor/relay "$U/app.git/relay"; save adopt; run update mail/vendor/relay@v1.5.0 || fault "the update fails"
clean && fault "the update is clean"
grep -q '~1.4.0' mail/Chart.yaml || fault "the range was changed"
exit 0
