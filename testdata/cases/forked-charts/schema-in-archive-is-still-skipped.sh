#!/bin/bash
# A user expects: a fork is still rendered if the schema of a packed subchart refers to a file that is
# not there. Leaving out only the schemas that lie unpacked would make both versions fail, and check nothing.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
chart() { printf 'apiVersion: v2\nname: %s\ndescription: A service\ntype: application\nversion: %s\nkubeVersion: ">=1.25.0-0"\nappVersion: "%s"\n' "$1" "$2" "$3" > "$1/Chart.yaml"; }
catalog; mkdir -p relay/templates relay/charts store/templates; chart relay 1.0.0 3.4.0; chart store 1.0.0 1.0.0
echo '{"type": "object", "properties": {"resources": {"$ref": "schemas/resources.json"}}}' > store/values.schema.json
workload StatefulSet store > store/templates/statefulset.yaml; helm package store -d relay/charts > /dev/null || die package; rm -r store
echo 'limits: {memory: 1Gi}' > relay/values.yaml; workload Deployment relay > relay/templates/deployment.yaml
release v1.0.0; chart relay 1.0.1 3.4.0; echo 'resources: {limits: {memory: 1Gi}}' > relay/values.yaml; release v1.0.1
team; quietly get "$URL/relay@v1.0.0" relay; helm_release relay
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: relay-tuning\ndata:\n  heap: {{ .Values.limits.memory }}\n' > relay/templates/tuning.yaml; save fork
record $PKG update relay@v1.0.1 --fail-on-review
[ $? = 3 ] || fault "the update does not stop, although the team's template no longer renders"
exit 0
