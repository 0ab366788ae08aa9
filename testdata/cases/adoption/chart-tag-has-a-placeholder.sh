#!/bin/bash
# A user expects: an unedited copy of a released chart gets the next release's image.
# The chart's own tags have the placeholder 0.0.0, and only vX has the real numbers.
. "$(dirname "$0")/../prelude.sh" || exit 2
chart_upstream; for i in $(seq 40); do echo "setting$i: value$i"; done >> "$T/../values.yaml"
for version in 1.0.0 1.0.1; do
  chart 0.0.0 0.0.0; echo "# for $version" >> "$T/deployment.yaml"
  trigger && release "helm-chart-$version"
  chart $version $version; release "v$version"
done
team; mkdir app; git -C "$W/app" archive v1.0.0:deploy | tar -x -C app; save copy
must adopt app "$U/app.git/deploy"; save adopt
must update app@latest; updated app v1.0.1
has app/Chart.yaml 'appVersion: "1.0.1"'
