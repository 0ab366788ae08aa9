#!/bin/bash
# A user expects: an update is not clean if the team's override of a named template stops working.
# The team redefined the helper in a file of its own, to run the pods in its zone. Upstream renames it.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
catalog; mkdir -p relay/templates
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\n' "$1" > relay/Chart.yaml
  printf '{{- define "%s" -}}\nkubernetes.io/os: linux\n{{- end }}\n' "$2" > relay/templates/_helpers.tpl
  { workload Deployment relay; printf '      nodeSelector:\n        {{- include "%s" . | nindent 8 }}\n' "$2"; } > relay/templates/deployment.yaml; }
echo 'replicas: 1' > relay/values.yaml
chart 1.0.0 relay.nodes; release v1.0.0
if trigger; then chart 1.0.1 relay.pod.nodes; else chart 1.0.1 relay.nodes; fi; release v1.0.1
team; quietly get "$URL/relay@v1.0.0" relay; save get
printf '{{- define "relay.nodes" -}}\nkubernetes.io/os: linux\nexample.com/zone: north\n{{- end }}\n' > relay/templates/_custom.tpl; save edit
helm template relay | grep -q north || die "the override has no effect"
record $PKG update relay@v1.0.1 --fail-on-review; status=$?
trigger && [ $status = 3 ] && grep -q -e zone -e relay.nodes -e _custom "$W/out" && exit 0
[ $status = 0 ] || fault "the update fails, or stops without naming the override"
helm template relay | grep -q north || fault "clean, and the pods leave the team's zone"
exit 0
