#!/bin/bash
# A user expects: a template that becomes privileged needs a review, also if it depends on an API of their cluster.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm; chart_upstream
agent() { echo '{{- if .Capabilities.APIVersions.Has "metrics.example.org/v1" }}'; deployment agent agent:1 | sed 1d; printf "$1"; echo '{{- end }}'; }
agent '' > "$T/agent.yaml"; release v1.0.0
agent '          securityContext:\n            privileged: true\n' > "$T/agent.yaml"; release v1.0.1
get v1.0.0; helm_release 'replicas: 2' > release.yaml; save fork
must update app@v1.0.1; needs_review new-privileges
exit 0
