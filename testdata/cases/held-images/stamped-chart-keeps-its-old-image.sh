#!/bin/bash
# A user expects: upstream keeps 0.0.0 in Chart.yaml, and stamps each release's number into the archive.
# A fork of the 1.4.0 archive that is updated to v1.5.0 runs image 1.5.0, or the update is not clean.
# CONTROL=1 leaves out the trigger: upstream commits the numbers.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
chart() { printf 'apiVersion: v2\nname: relay\ndescription: An invented service\nversion: %s\nappVersion: "%s"\n' "$1" "$1" > relay/Chart.yaml; }
in_git() { if trigger; then chart 0.0.0; else chart "$1"; fi; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates
printf 'image: example.org/relay\nport: 25\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
printf '        args:\n        - --port={{ .Values.port }}\n' >> relay/templates/deployment.yaml
in_git 1.4.0; release v1.4.0; cp -r relay "$W/copy"
echo '        - --queue=disk' >> relay/templates/deployment.yaml; in_git 1.5.0; release v1.5.0
cd "$W"; team; cp -r "$W/copy" relay; chart 1.4.0
sed -i 's/^spec:/spec:\n  minReadySeconds: 10/' relay/templates/deployment.yaml; save copy
run adopt relay "$U/app.git/relay" || exit 0  # a refusal hides nothing
save adopt; run update relay@v1.5.0 || fault "the update fails"
helm template relay relay > "$W/built" || fault "the result does not render"
grep -q minReadySeconds "$W/built" || fault "the edit is lost"
grep -q 'relay:1.5.0' "$W/built" && exit 0
clean && fault "clean, but image 1.4.0 gets the flag of 1.5.0"
exit 0
