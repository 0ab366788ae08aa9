#!/bin/bash
# A user expects: an update needs a review if a JSON patch in `postRenderers` no longer applies, since Flux then
# fails to upgrade the release. A patch that still applies, or never did, stops nothing.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm; need kustomize
chart() { printf 'apiVersion: v2\nname: %s\ndescription: A service\ntype: application\nversion: %s\nkubeVersion: ">=1.25.0-0"\nappVersion: "%s"\n' "$1" "$2" "$3" > "$1/Chart.yaml"; }
catalog; mkdir -p relay/templates; chart relay 1.0.0 3.4.0
{ workload Deployment relay; args --port=25; } > relay/templates/deployment.yaml; release v1.0.0
workload Deployment relay > relay/templates/deployment.yaml; chart relay 1.0.1 3.4.0; release v1.0.1
update_with_patch() {
  cd "$W" && rm -rf team; team; quietly get "$URL/relay@v1.0.0" relay
  helm_release relay '' "  postRenderers:\n  - kustomize:\n      patches:\n      - target: {kind: Deployment}\n        patch: |\n          - {op: add, path: $1, value: own}\n"
  save get; must update relay@v1.0.1
}
update_with_patch /spec/template/spec/containers/0/args/-; says "now fails"; needs_review warning
update_with_patch /spec/template/spec/serviceAccountName; clean || fault "a patch that applies stops the update"
update_with_patch /spec/absent/name; clean || fault "a patch that never applied stops the update"
