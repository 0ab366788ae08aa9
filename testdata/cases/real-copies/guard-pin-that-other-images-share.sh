#!/bin/bash
# A user expects: with preferNewer, a clean update gives a new tag only to the containers that upstream
# raised. One value may also be the tag of the team's own image, or of a container that upstream keeps.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need helm
catalog; mkdir -p relay/templates
printf 'image:\n  repository: example.org/relay\n  pullPolicy: IfNotPresent\n  tag: ""\nlogLevel: info\n' > relay/values.yaml
workload Deployment relay | sed 's/image: .*/image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"/' > relay/templates/deployment.yaml
need kustomize
chart 1.4.0 3.4.0; mkdir shop; workload Deployment web > shop/web.yaml; workload Deployment old-api web > shop/old-api.yaml; release v1.4.0
chart 1.4.1 3.4.1; sed -i 's/1.0.0/1.0.1/' shop/web.yaml; release v1.4.1
start() { new_team; quietly get "$URL/$1@v1.4.0" "$1"; prefer_newer; }
# keeps PACKAGE IMAGE COMMAND...
keeps() {
  save copy; "${@:3}" | grep -q "$2" || die "$2 is not deployed"
  record $PKG update "$1@v1.4.1" --fail-on-review
  case $? in 3) ;; 0) "${@:3}" | grep -q "$2" || FAULTS="${FAULTS:-} $2";; *) fault "the update fails";; esac
}
start relay; sed -i 's|example.org/relay|mirror.example.com/relay|; s/tag: .*/tag: "3.4.0"/' relay/values.yaml
workload Deployment filter | sed 's|image: .*|image: "team.example.com/filter:{{ .Values.image.tag }}"|' > relay/templates/filter.yaml
keeps relay team.example.com/filter:3.4.0 helm template relay
start shop; { kustomization web.yaml old-api.yaml; printf 'images:\n- name: example.org/web\n  newName: mirror.example.com/web\n  newTag: 1.0.0\n'; } > shop/kustomization.yaml
keeps shop mirror.example.com/web:1.0.0 kustomize build shop
[ -z "${FAULTS:-}" ] || fault "clean, although upstream did not raise:$FAULTS"
exit 0
