#!/bin/bash
# A user expects: an update that raises a chart's dependency is not clean while charts/ holds the old
# archive, which the team committed to deploy without a network. Helm renders that archive, whatever
# version Chart.yaml asks for.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need helm
mkdir -p cache/templates; printf 'apiVersion: v2\nname: cache\nversion: 1.0.0\n' > cache/Chart.yaml; workload Deployment cache > cache/templates/deployment.yaml
catalog; mkdir -p relay/templates
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\ndependencies:\n- name: cache\n  version: %s\n  repository: https://charts.example.com\n' "$1" "$2" > relay/Chart.yaml; }
workload Deployment relay > relay/templates/deployment.yaml; echo 'replicas: 1' > relay/values.yaml
chart 1.0.0 1.0.0; release v1.0.0
if trigger; then chart 1.0.1 1.0.1; else chart 1.0.1 1.0.0; fi; release v1.0.1
new_team; quietly get "$URL/relay@v1.0.0" relay; save get
helm package "$W/cache" -d relay/charts > /dev/null || die package; save vendor
record $PKG update relay@v1.0.1 --fail-on-review; status=$?
trigger && [ $status = 3 ] && grep -q cache "$W/out" && exit 0
[ $status = 0 ] || fault "the update fails, or stops without naming the dependency"
grep -q '^  version: 1.0.1' relay/Chart.yaml && helm template relay 2> /dev/null | grep -q cache:1.0.0 && fault "clean, but the chart asks for cache 1.0.1 and deploys 1.0.0"
exit 0
