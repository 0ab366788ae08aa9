#!/bin/bash
# What must hold: if the HelmChart of a `chartRef` has `reconcileStrategy: Revision`, the update is clean,
# and the team's own version stays.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/chart-users.sh"
need helm
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\nappVersion: "%s"\n' "$1" "$2" > relay/Chart.yaml; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates; chart 1.4.0 3.4.0; printf 'image: example.org/relay\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
release v1.4.0; chart 1.4.1 3.4.1; release v1.4.1
cd "$W"; team; quietly get "$U/app.git/relay@v1.4.0" relay; chart 6.2.0 3.4.0
chart_reference relay relay '  reconcileStrategy: Revision\n'; save fork
run update relay@v1.4.1 --fail-on-review || fault "the update stops"
[ "$(version relay)" = 6.2.0 ] || fault "the version was raised without need"
exit 0
