#!/bin/bash
# A user expects: an override in `postRenderers` is judged like one in an overlay. A patch that now fails, a mirror that
# is lost, a hidden flag and a held image each need a review. An override that still works, or never did, stops nothing.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm; need kustomize
version() { printf 'apiVersion: v2\nname: relay\nversion: %s\nappVersion: "%s"\n' "$1" "$2" > relay/Chart.yaml; cat > relay/templates/deployment.yaml; release "v$1"; }
relay() { workload Deployment relay "${1:-relay}" | sed 's/:1.0.0/:{{ .Chart.AppVersion }}/'; }
catalog; mkdir -p relay/templates
{ relay; args --port=25; } | version 1.0.0 3.4.0
relay | version 1.0.1 3.4.0
{ relay; args --port=25 --tls; } | version 1.0.2 3.4.0
{ relay; args --port=25; } | version 1.0.3 3.4.1
{ relay mail/relay; args --port=25; } | version 1.0.4 3.4.0
{ relay; args '{{ required "set the port" .Values.port }}'; } | version 1.0.5 3.4.0
update_with() {
  cd "$W" && rm -rf team; team; quietly get "$URL/relay@v1.0.0" relay
  helm_release relay '' "  postRenderers:\n  - kustomize: $2\n"
  save get; must update "relay@$1"
}
adds() { echo "{patches: [{target: {kind: Deployment}, patch: '- {op: add, path: $1, value: own}'}]}"; }
ARGS="{patches: [{patch: '{apiVersion: apps/v1, kind: Deployment, metadata: {name: relay}, spec: {template: {spec: {containers: [{name: main, args: [--port=25, --own]}]}}}}'}]}"
MIRROR='{images: [{name: example.org/relay, newName: mirror.example.org/relay}]}'
update_with v1.0.1 "$(adds /spec/template/spec/containers/0/args/-)"; says "now fails"; needs_review warning
update_with v1.0.1 "$(adds /spec/template/spec/serviceAccountName)"; clean || fault "a patch that applies stops the update"
update_with v1.0.1 "$(adds /spec/absent/name)"; clean || fault "a patch that never applied stops the update"
update_with v1.0.2 "$ARGS"; says "new item"; needs_review warning
update_with v1.0.3 "$ARGS"; clean || fault "a list that hides nothing stops the update"
update_with v1.0.3 '{images: [{name: example.org/relay, newTag: 3.4.0}]}'; says "3.4.1"; needs_review held-image
update_with v1.0.3 '{images: [{name: example.org/relay, newTag: 3.4.1}]}'; clean || fault "a tag that has arrived stops the update"
update_with v1.0.3 "$MIRROR"; clean || fault "a mirror stops the update"
update_with v1.0.4 "$MIRROR"; needs_review warning
update_with v1.0.5 "$MIRROR"; says "set the port"; needs_review warning
