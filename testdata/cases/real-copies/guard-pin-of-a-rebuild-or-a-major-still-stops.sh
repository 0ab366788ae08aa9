#!/bin/bash
# A user expects: with preferNewer, an update still needs a review if a pinned image is somebody's rebuild,
# which may lack the new tag, or if its major version changes. In a kustomization and in a fork's values.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need helm
catalog; mkdir -p relay/templates
printf 'image:\n  repository: example.org/relay\n  pullPolicy: IfNotPresent\n  tag: ""\nlogLevel: info\n' > relay/values.yaml
workload Deployment relay | sed 's/image: .*/image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"/' > relay/templates/deployment.yaml
need kustomize
mkdir shop
publish() { chart "$1" "$2"; workload Deployment relay | sed "s/1.0.0/$2/" > shop/relay.yaml; release "v$1"; }
publish 1.4.0 3.4.0; publish 1.4.1 3.4.1; publish 1.4.2 4.0.0
pin_relay() { sed -i "s|example.org/relay|$1|; s/tag: .*/tag: \"3.4.0\"/" relay/values.yaml; }
pin_shop() { { kustomization relay.yaml; printf 'images:\n- name: example.org/relay\n  newName: %s\n  newTag: 3.4.0\n' "$1"; } > shop/kustomization.yaml; }
# stops PACKAGE IMAGE RELEASE
stops() {
  new_team; quietly get "$URL/$1@v1.4.0" "$1"; prefer_newer; "pin_$1" "$2"; save copy
  record $PKG update "$1@$3" --fail-on-review; [ $? = 3 ] || FAULTS="${FAULTS:-} [$*]"
}
for package in relay shop; do stops $package docker.io/someone/relay-arm v1.4.1; stops $package mirror.example.com/relay v1.4.2; done
[ -z "${FAULTS:-}" ] || fault "no review for$FAULTS"
exit 0
