#!/bin/bash
# A user expects: if one branch updates the chart and the other drops a value that it now requires, the merge and the check say so.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm; chart_upstream
release v1.0.0; map site 'cluster: {{ required "name the cluster" .Values.cluster }}' > "$T/site.yaml"; release v1.0.1
get_with_driver v1.0.0; helm_release 'cluster: prod' > release.yaml; save fork
git switch -qc update; must update app@v1.0.1 --commit; clean || die "the update is not clean"
git switch -qc tidy main; helm_release 'replicas: 2' > release.yaml; save tidy
: > "$W/out"; record git merge update; says 'name the cluster'
run check --build && fault "the check passes"; says 'name the cluster'
exit 0
