#!/bin/bash
# A user expects: the values of an overlay count, and those of a base that only overlays use do not.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm; chart_upstream
need kustomize
agent() { echo '{{- if .Values.agent }}'; deployment agent agent:1 | sed 1d; printf "$1"; echo '{{- end }}'; }
agent '' > "$T/agent.yaml"; release v1.0.0
map site 'cluster: {{ required "name the cluster" .Values.cluster }}' > "$T/site.yaml"
agent '          securityContext:\n            privileged: true\n' > "$T/agent.yaml"; release v1.0.1
get v1.0.0; mkdir base prod; helm_release 'replicas: 2' > base/release.yaml; echo 'resources: [release.yaml]' > base/kustomization.yaml
printf 'resources: [../base]\npatches: [{path: values.yaml}]\n' > prod/kustomization.yaml
helm_release 'cluster: prod' > prod/values.yaml; save fork
must update app@v1.0.1 --dry-run; clean || fault "the update stops, although the overlay has the value, and no agent"
says 'Not rendered +templates/agent.yaml'
helm_release 'cluster: prod' 'agent: true' > prod/values.yaml; save agent
must update app@v1.0.1 --dry-run; needs_review new-privileges
helm_release 'replicas: 3' > prod/values.yaml; save forget
must update app@v1.0.1 --dry-run; says build-failed; says 'name the cluster'
exit 0
