#!/bin/bash
# What must hold: a chart that a working helm refuses before and after the update, since it requires a value
# that only the deployer has, still takes a patch of its image without a review.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
catalog; mkdir -p relay/templates
printf 'apiVersion: v2\nname: relay\nversion: 1.0.0\n' > relay/Chart.yaml; echo 'host: ""' > relay/values.yaml
{ workload Deployment relay; printf '        args:\n        - {{ required "set a host" .Values.host }}\n'; } > relay/templates/deployment.yaml; release v1.0.0
sed -i 's/relay:1.0.0/relay:1.0.1/' relay/templates/deployment.yaml; release v1.0.1
team; quietly get "$URL/relay@v1.0.0" relay; save get
record $PKG update relay@v1.0.1 --fail-on-review || fault "a needless stop"
grep -q relay:1.0.1 relay/templates/deployment.yaml || fault "not updated"
