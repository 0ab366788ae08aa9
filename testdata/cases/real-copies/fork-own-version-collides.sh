#!/bin/bash
# A user expects: a fork that its own release job numbers takes upstream's patch without a review,
# and its version does not fall back to upstream's lower number.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
chart() { printf 'apiVersion: v2\nname: relay\ndescription: An invented service\ntype: application\nversion: %s\nappVersion: "%s"\n' "$1" "$2" > relay/Chart.yaml; }
catalog; mkdir -p relay/templates
printf 'image: example.org/relay\nreplicas: 1\nport: 25\nlogLevel: info\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: relay\ndata:\n  level: {{ .Values.logLevel }}\n' > relay/templates/config.yaml
chart 1.4.0 3.4.0; release relay-1.4.0; chart 1.4.1 3.4.1; release relay-1.4.1
new_team; quietly get "$URL/relay@relay-1.4.0" relay
trigger && set_version 6.2.0
save fork
record $PKG update relay@relay-1.4.1 --fail-on-review || fault "the update stops, although only the fork's numbering differs"
[ "$(field appVersion)" = 3.4.1 ] || fault "the release is missing"
trigger || exit 0
case $(field version) in 6.*) ;; *) fault "the version is $(field version)";; esac
exit 0
