#!/bin/bash
# A user expects: the version that an update raises for Flux makes Flux deploy the chart.
# The fork is 1.4.0+acme.1, and upstream's release leaves `version` alone. The HelmRelease has `valuesFiles`,
# so Flux replaces all that follows the `+` with a number of its own before it compares the versions.
# So the update changes the part before the `+`, or the HelmRelease, or it stops.
# CONTROL=1 numbers the fork 1.4.0-acme.1.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/chart-users.sh"
need helm
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\nappVersion: "%s"\n' "$1" "$2" > relay/Chart.yaml; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates; chart 1.4.0 3.4.0; printf 'image: example.org/relay\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
release v3.4.0; chart 1.4.0 3.4.1; release v3.4.1
cd "$W"; team; quietly get "$U/app.git/relay@v3.4.0" relay
if trigger; then chart 1.4.0+acme.1 3.4.0; else chart 1.4.0-acme.1 3.4.0; fi
echo 'image: mirror.example.com/relay' > relay/values-prod.yaml
helm_release relay relay '      valuesFiles:\n      - ./relay/values.yaml\n      - ./relay/values-prod.yaml\n'
save fork; before=$(version relay)
run update relay@v3.4.1 --fail-on-review; status=$?
[ $status = 3 ] && trigger && grep -q -e Chart.yaml -e reconcileStrategy "$W/out" && exit 0
[ $status = 0 ] || fault "the update fails, or stops without naming the cause"
grep -q 'reconcileStrategy: Revision' clusters/prod/release.yaml && exit 0
after=$(version relay)
[ "${after%%+*}" != "${before%%+*}" ] || fault "clean, but to Flux $before and $after are one version"
exit 0
