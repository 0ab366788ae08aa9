#!/bin/bash
# A user expects: after a protection followed a guessed rename, `undo` and `choose` restore the entry,
# and a parent's entry is continued in a file that `kubectl apply -f` does not read.
. "$(dirname "$0")/../prelude.sh" || exit 2
publish() { { workload Deployment "$1" shop:1.0.0; printf '        args: [--serve]\n  replicas: 1\n'; } > app/deploy/web.yaml; release "$2"; }
upstream; publish client v1.0.0; publish ingest v1.0.1
get v1.0.0; quietly protect --package app Deployment/client:spec.replicas; save protect
must update app@v1.0.1; needs_review ''; says heuristic-match; has app/pkgupdate.yaml 'resource: Deployment/ingest'
quietly undo app; [ -z "$(git status --porcelain)" ] || fault "undo leaves changes"
must update app@v1.0.1; must choose app --matching exact
has app/web.yaml 'name: client'; has app/pkgupdate.yaml 'resource: Deployment/client'
git reset -q --hard; git mv app/pkgupdate.yaml pkgupdate.yaml; save "a policy for all"
must update app@v1.0.1; has app/pkgupdate.policy 'resource: Deployment/ingest'
git diff --quiet pkgupdate.yaml || fault "the parent's policy has changed"
exit 0
