#!/bin/bash
# A user expects: under the strict verdict, a patch of a forked chart is clean if its output, with all values
# of its only HelmRelease, changes only in an image's patch. Files for upstream's own CI deploy nothing.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need helm
chart() { printf 'apiVersion: v2\nname: relay\ndescription: An invented service\ntype: application\nversion: %s\nappVersion: "%s"\n' "$1" "$2" > relay/Chart.yaml; }
catalog; mkdir -p relay/templates
printf 'image: example.org/relay\nreplicas: 1\nport: 25\nlogLevel: info\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: relay\ndata:\n  level: {{ .Values.logLevel }}\n' > relay/templates/config.yaml
mkdir relay/ci; echo 'replicas: 2' > relay/ci/ci-values.yaml
notes() { printf 'annotations:\n  artifacthub.io/changes: |\n    - %s\n' "$1" >> relay/Chart.yaml; }
chart 1.4.0 3.4.0; notes 'First words'; release relay-1.4.0
chart 1.4.1 3.4.1
if trigger; then notes 'Raise the image'; echo 'port: 2525' >> relay/ci/ci-values.yaml; else notes 'First words'; fi
release relay-1.4.1
new_team; quietly get "$URL/relay@relay-1.4.0" relay; flux; save fork
PKGUPDATE_VERDICT=strict record $PKG update relay@relay-1.4.1 --fail-on-review || fault "the update stops, although the output changes only in a patch of the image"
[ "$(field appVersion)" = 3.4.1 ] || fault "the release is missing"
exit 0
