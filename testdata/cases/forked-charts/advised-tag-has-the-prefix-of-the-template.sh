#!/bin/bash
# A user expects: the advised tag is the one that upstream's chart renders, if its template puts `v` before `appVersion`.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm; chart_upstream
sed -i 's/default .Chart.AppVersion/default (print `v` .Chart.AppVersion)/' "$T/deployment.yaml"
release v1.0.0; chart 1.0.1 2.1.1; release v1.0.1
get v1.0.0; sed -i 's/tag: .*/tag: 0.9.2/' app/values.yaml; save fork
must update app@v1.0.1
needs_review held-image; says 'to `v2.1.1`'
exit 0
