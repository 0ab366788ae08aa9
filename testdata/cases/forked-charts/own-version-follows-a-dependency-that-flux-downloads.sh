#!/bin/bash
# A user expects: if upstream raises a dependency that is not committed, the fork's version is raised, and the report says so.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm; chart_upstream
printf 'dependencies:\n- {name: cache, version: 7.0.0, repository: "https://charts.example.com"}\n' >> "$T/../Chart.yaml"
release v1.0.0; sed -i 's/7.0.0/7.0.1/; s/^version:.*/version: 1.0.1/' "$T/../Chart.yaml"; release v1.0.1
get v1.0.0; sed -i 's/^version:.*/version: 6.2.0/' app/Chart.yaml
helm_release 'replicas: 2' | grep -v reconcileStrategy > release.yaml; save fork
must update app@v1.0.1
grep -q '^version: 6.2.1$' app/Chart.yaml || fault "the version stays, so Flux does not deploy the dependency"
says '6.2.0 → 6.2.1'
exit 0
