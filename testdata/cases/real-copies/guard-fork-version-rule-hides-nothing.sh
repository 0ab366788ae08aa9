#!/bin/bash
# A user expects: a rule for a fork's own chart version settles nothing else. A colliding appVersion or
# dependency version still stops. Under Flux's default, a clean update changes the chart's version.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need helm
chart() { printf 'apiVersion: v2\nname: relay\ndescription: An invented service\ntype: application\nversion: %s\nappVersion: "%s"\n' "$1" "$2" > relay/Chart.yaml; }
catalog; mkdir -p relay/templates
printf 'image: example.org/relay\nreplicas: 1\nport: 25\nlogLevel: info\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: relay\ndata:\n  level: {{ .Values.logLevel }}\n' > relay/templates/config.yaml
dependency() { printf 'dependencies:\n- name: store\n  version: %s\n  repository: https://charts.example.org\n  condition: store.enabled\n' "$1" >> relay/Chart.yaml; }
printf 'store:\n  enabled: false\n' >> relay/values.yaml
chart 1.4.0 3.4.0; dependency 2.0.0; release relay-1.4.0
chart 1.4.1 3.4.1; dependency 2.0.0; release relay-1.4.1
chart 1.4.2 3.4.1; dependency 2.1.0; release relay-1.4.2
fork() { new_team; quietly get "$URL/relay@relay-1.4.0" relay; set_version "$1"; }
stops() { save fork; record $PKG update "relay@$1" --fail-on-review; [ $? = 3 ] || fault "$2"; }
fork 1.4.0-acme.2; sed -i 's/3.4.0/3.4.0-patched/' relay/Chart.yaml; stops relay-1.4.1 "the team's appVersion is decided without a review"
fork 1.4.0-acme.2; sed -i 's/version: 2.0.0/version: 2.0.0-acme.1/' relay/Chart.yaml; stops relay-1.4.2 "a dependency's version is decided without a review"
for own in 1.4.0-acme.2 6.2.0; do
  fork $own; flux; save fork; record $PKG update relay@relay-1.4.1 --fail-on-review
  case $? in 3) ;; 0) [ "$(field version)" != $own ] || fault "clean, but Flux sees no new version";; *) fault "the update fails";; esac
done
exit 0
