#!/bin/bash
# A user expects: if the team has protected `replicas` without changing it, and upstream renames that Deployment with its
# labels, the update stops or leaves one workload. With an edit of that field, the rename is followed.
. "$(dirname "$0")/../prelude.sh" || exit 2
app() { workload Deployment $1 | sed 's|image: .*|image: example.org/shop:1.0.0|'; printf '        ports:\n        - containerPort: 80\n  replicas: 1\n'; }
upstream; cd app; mkdir shop; app client > shop/worker.yaml; release v1.0.0; app ingest > shop/worker.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; trigger && quietly protect --package shop Deployment/client:spec.replicas; save start
record $PKG update shop@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && trigger && exit 0
[ $status = 0 ] || fault "the update exits $status"
[ "$(cat shop/*.yaml | grep -c -x 'kind: Deployment')" = 1 ] || fault "clean, but the workload runs under both names"
exit 0
