#!/bin/bash
# A user expects: a clean update of a forked chart reaches the cluster, however the HelmRelease names the chart.
# Here it has a `chartRef` to a HelmChart. That object has the same default reconcileStrategy as `chart.spec`,
# so Flux packages the chart again only if its version changes. The team numbers its fork itself.
# So the update changes the version or the HelmChart, or it stops.
# CONTROL=1 writes the same chart inside the HelmRelease.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/chart-users.sh"
need helm
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\nappVersion: "%s"\n' "$1" "$2" > relay/Chart.yaml; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates; chart 1.4.0 3.4.0; printf 'image: example.org/relay\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
release v1.4.0; chart 1.4.1 3.4.1; release v1.4.1
cd "$W"; team; quietly get "$U/app.git/relay@v1.4.0" relay; chart 6.2.0 3.4.0
if trigger; then chart_reference relay relay; else helm_release relay relay; fi
save fork
run update relay@v1.4.1 --fail-on-review; status=$?
[ $status = 3 ] && trigger && grep -q -e Chart.yaml -e reconcileStrategy "$W/out" && exit 0
[ $status = 0 ] || fault "the update fails, or stops without naming the cause"
helm template relay relay | grep -q relay:3.4.1 || fault "the new image is missing"
grep -rq 'reconcileStrategy: Revision' clusters && exit 0
[ "$(version relay)" != 6.2.0 ] || fault "clean, but the chart's version is still 6.2.0, so Flux keeps the old image"
exit 0
