#!/bin/bash
# A user expects: the team's chart depends on its edited copy of a chart, by a file:// path and the exact
# version. A patch that touches no edit goes through, and the parent chart still builds. There is nothing to decide.
# CONTROL=1 leaves out the trigger: the parent accepts any version.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\nappVersion: "%s"\n' "$1" "$1" > relay/Chart.yaml; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates; printf 'image: example.org/relay\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
chart 1.4.0; release v1.4.0; cp -r relay "$W/copy"; chart 1.4.1; release v1.4.1
cd "$W"; team; mkdir -p mail/vendor; cp -r "$W/copy" mail/vendor/relay
sed -i 's/^spec:/spec:\n  minReadySeconds: 10/' mail/vendor/relay/templates/deployment.yaml
wanted='">=0.0.0"'; trigger && wanted=1.4.0
printf 'apiVersion: v2\nname: mail\nversion: 0.1.0\ndependencies:\n- name: relay\n  version: %s\n  repository: file://vendor/relay\n' "$wanted" > mail/Chart.yaml
save copy; quietly adopt mail/vendor/relay "$U/app.git/relay"; save adopt; run update mail/vendor/relay@v1.4.1 || fault "the update fails"
clean || fault "a needless stop"
cp -r mail "$W/mail"; record helm dependency build "$W/mail" || fault "clean, but the parent chart no longer builds"
helm template mail "$W/mail" | grep -q 'relay:1.4.1' || fault "the parent chart does not deploy the release"
exit 0
