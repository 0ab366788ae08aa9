#!/bin/bash
# A user expects: after a clean update, each chart still has the version that its parent's dependency names.
# The parent is the team's own chart beside the fork, or the fork itself, whose subchart the team numbered.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need helm
catalog; mkdir -p relay/templates
printf 'image:\n  repository: example.org/relay\n  pullPolicy: IfNotPresent\n  tag: ""\nlogLevel: info\n' > relay/values.yaml
workload Deployment relay | sed 's/image: .*/image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"/' > relay/templates/deployment.yaml
store() { printf 'apiVersion: v2\nname: store\nversion: %s\n' "$1" > relay/charts/store/Chart.yaml; printf 'dependencies:\n- name: store\n  version: "%s"\n  alias: queue\n' "$2" >> relay/Chart.yaml; }
mkdir -p relay/charts/store/templates; printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Chart.Name }}\n' > relay/charts/store/templates/config.yaml
chart 1.4.0 3.4.0; store 2.0.0 '>=2.0.0'; release v1.4.0; chart 1.4.1 3.4.1; store 3.0.0 '3.x'; release v1.4.1
start() { new_team; quietly get "$URL/relay@v1.4.0" relay; }
holds() { save fork; "$@" || die "$*"; record $PKG update relay@v1.4.1 --fail-on-review; case $? in 3) ;; 0) "$@" || FAULTS="${FAULTS:-} $*";; *) fault "the update fails";; esac; }
parent_builds() { rm -rf "$W/try"; cp -r . "$W/try"; record helm dependency update --skip-refresh "$W/try/mail"; }
alias_applies() { helm template relay | grep -q 'name: queue'; }
start; set_version 1.4.0-acme.2; mkdir mail
printf 'apiVersion: v2\nname: mail\nversion: 0.1.0\ndependencies:\n- name: relay\n  version: 1.4.0-acme.2\n  repository: file://../relay\n' > mail/Chart.yaml
holds parent_builds
start; sed -i 's/^version: .*/version: 2.7.0/' relay/charts/store/Chart.yaml
holds alias_applies
[ -z "${FAULTS:-}" ] || fault "clean, but this no longer holds:$FAULTS"
exit 0
