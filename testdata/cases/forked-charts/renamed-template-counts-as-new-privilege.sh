#!/bin/bash
# A user expects: neither a renamed template nor `privileged: false` is a new privilege.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm; chart_upstream
{ echo '{{- if .Values.logs }}'; deployment logs logs:1 | sed 1d; printf '      hostNetwork: true\n{{- end }}\n'; } > "$T/main.yaml"
selector() { printf '      {{- with .Values.nodeSelector }}\n      nodeSelector:\n        {{- toYaml . | nindent 8 }}\n      {{- end }}\n'; }
cp "$T/deployment.yaml" plain; selector >> "$T/deployment.yaml"; release v1.0.0
mv "$T/main.yaml" "$T/logs.yaml"
{ cat plain; printf '          securityContext:\n            privileged: false\n'; selector; } > "$T/deployment.yaml"; release v1.0.1
get v1.0.0
must update app@v1.0.1 --dry-run --no-build; clean || fault "the update stops, although nothing gains a privilege"
must update app@v1.0.1; clean || fault "the update stops after a render"; updated app v1.0.1
exit 0
