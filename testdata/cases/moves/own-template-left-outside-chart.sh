#!/bin/bash
# A user expects: their own template is still rendered after upstream moves the chart, or the update says so.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
upstream; mkdir app/deploy/templates
printf 'apiVersion: v2\nname: web\nversion: 1.0.0\n' > app/deploy/Chart.yaml
deployment web acme/web:1.0.0 > app/deploy/templates/web.yaml; release v1.0.0
chart=app
trigger && mkdir app/deploy/web && mv app/deploy/{Chart.yaml,templates} app/deploy/web && chart=app/web
release v1.0.1
get v1.0.0; map ours 'team: blue' > app/templates/ours.yaml; save ours
must update app@v1.0.1; updated app v1.0.1
helm template "$chart" > "$W/rendered" || die helm
clean && has "$W/rendered" 'team: blue'
exit 0
