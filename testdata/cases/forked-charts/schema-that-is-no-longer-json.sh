#!/bin/bash
# A user expects: an update needs a review if it leaves a `values.schema.json` that Helm cannot read.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
chart() { printf 'apiVersion: v2\nname: %s\ndescription: A service\ntype: application\nversion: %s\nkubeVersion: ">=1.25.0-0"\nappVersion: "%s"\n' "$1" "$2" "$3" > "$1/Chart.yaml"; }
catalog; mkdir -p relay/templates; chart relay 1.0.0 3.4.0; workload Deployment relay > relay/templates/deployment.yaml
echo '{"type": "object"}' > relay/values.schema.json; release v1.0.0
comma=; trigger && comma=,
echo "{\"type\": \"object\", \"title\": \"Relay\"$comma}" > relay/values.schema.json; chart relay 1.0.1 3.4.0; release v1.0.1
team; quietly get "$URL/relay@v1.0.0" relay; helm_release relay; save get
must update relay@v1.0.1
if helm template relay > /dev/null 2>&1; then clean || fault "a needless stop"; else says "valid JSON"; needs_review warning; fi
