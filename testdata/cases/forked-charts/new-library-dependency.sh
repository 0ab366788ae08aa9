#!/bin/bash
# A user expects: a release that starts to use a library chart is clean, since Flux fetches dependencies.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm; chart_upstream
release v1.0.0
chart 1.0.1 2.1.1; printf 'dependencies:\n- {name: common, version: 2.x.x, repository: "oci://registry.example.org/charts"}\n' >> "$T/../Chart.yaml"
echo '{{ include "common.labels" . }}' >> "$T/deployment.yaml"; release v1.0.1
get v1.0.0; helm_release 'replicas: 2' > release.yaml; save fork
must update app@v1.0.1; clean || fault "the update stops, only because a dependency is not in Git"
says 'no longer renders'; says '`common`'
exit 0
