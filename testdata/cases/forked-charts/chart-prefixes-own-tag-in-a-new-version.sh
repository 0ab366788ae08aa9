#!/bin/bash
# A user expects: an update is not clean if it turns the team's image tag v3.4.2 into vv3.4.2. Upstream's
# template now puts the v before the value, in a release that also raises its own version. Needs helm.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
catalog; mkdir -p relay/templates
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\nappVersion: %s\n' "$1" "$2" > relay/Chart.yaml; workload Deployment relay | sed "s#image: .*#image: \"{{ .Values.image }}:$3{{ .Values.tag | default .Chart.AppVersion }}\"#" > relay/templates/deployment.yaml; }
printf 'image: example.org/relay\ntag: ""\n' > relay/values.yaml
chart 1.0.0 v3.4.0 ''; release v1.0.0
if trigger; then chart 1.0.1 3.4.1 v; else chart 1.0.1 v3.4.1 ''; fi; release v1.0.1
team; quietly get "$URL/relay@v1.0.0" relay; save get
sed -i 's/^tag: .*/tag: v3.4.2/' relay/values.yaml; save edit
record $PKG update relay@v1.0.1 --fail-on-review; status=$?
trigger && [ $status = 3 ] && grep -q 3.4.2 "$W/out" && exit 0
[ $status = 0 ] || fault "the update fails, or stops without naming the tag"
helm template relay | grep -q 'relay:v3.4.2' || fault "clean, and the chart has $(helm template relay | grep image:)"
exit 0
