#!/bin/bash
# A user expects: Helmfile installs my edited copy of a chart, with a values file that pins the image.
# Upstream's patch raises the image. The update raises my pin, or stops and names the file. It is not clean
# while my values still deploy the old image. Needs Helm, but not Helmfile.
# CONTROL=1 leaves out the trigger: the values file names my mirror, but no tag.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\nappVersion: "%s"\n' "$1" "$1" > relay/Chart.yaml; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates; printf 'image:\n  repository: example.org/relay\n  tag: ""\n' > relay/values.yaml
workload Deployment relay | sed 's#image: .*#image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"#' > relay/templates/deployment.yaml
chart 1.4.0; release v1.4.0; cp -r relay "$W/copy"; chart 1.4.1; release v1.4.1
cd "$W"; team; mkdir -p charts helmfile.d/relay; cp -r "$W/copy" charts/relay; VALUES=helmfile.d/relay/values.yaml
sed -i 's/^spec:/spec:\n  minReadySeconds: 10/' charts/relay/templates/deployment.yaml
printf 'releases:\n- name: relay\n  chart: ../../charts/relay\n  values:\n  - values.yaml\n' > helmfile.d/relay/helmfile.yaml
printf 'image:\n  repository: mirror.example.org/relay\n' > $VALUES
if trigger; then printf '  tag: 1.4.0\n' >> $VALUES; fi
save copy; quietly adopt charts/relay "$U/app.git/relay" --original v1.4.0; save adopt; run update charts/relay@v1.4.1 || fault "the update fails"
helm template relay charts/relay -f $VALUES > "$W/built" || fault "the chart does not render with my values"
grep -q 'mirror.example.org/relay:1.4.1' "$W/built" && exit 0
! clean || fault "clean, but my values deploy $(grep -o 'mirror[^"]*' "$W/built")"
grep -qF $VALUES "$W/out" || fault "the update stops, but does not name $VALUES"
exit 0
