#!/bin/bash
# A user expects: if the team has pinned `replicas` with a protection, and upstream replaces that Deployment by a StatefulSet,
# the update stops or leaves one workload. Otherwise both run with the same labels, and the pin is left on the old one.
. "$(dirname "$0")/../prelude.sh" || exit 2
app() { workload $1 store; echo "  replicas: $2"; }
upstream; cd app; mkdir store; app Deployment 1 > store/app.yaml; release v1.0.0; app StatefulSet 3 > store/app.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/store@v1.0.0" store; trigger && quietly protect --package store Deployment/store:spec.replicas; save start
record $PKG update store@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && trigger && exit 0
[ $status = 0 ] || fault "the update exits $status"
[ "$(cat store/*.yaml | grep -c -E '^kind: (Deployment|StatefulSet)')" = 1 ] || fault "clean, but the old and the new workload both run"
! trigger || grep -q 'replicas: 1' store/app.yaml || fault "clean, but the pinned value has changed"
exit 0
