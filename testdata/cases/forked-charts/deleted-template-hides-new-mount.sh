#!/bin/bash
# A user expects: a new mount of the host needs a review, with a render or without, although a deleted template had one too.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm; chart_upstream
mount() { printf '      volumes:\n        - name: host\n          hostPath:\n            path: %s\n' "$1"; }
selector() { printf '      {{- with .Values.nodeSelector }}\n      nodeSelector:\n        {{- toYaml . | nindent 8 }}\n      {{- end }}\n'; }
{ echo '{{- if .Values.logs }}'; deployment logs logs:1 | sed 1d; mount /var/log; echo '{{- end }}'; } > "$T/logs.yaml"
cp "$T/deployment.yaml" plain; selector >> "$T/deployment.yaml"; release v1.0.0
rm "$T/logs.yaml"; { cat plain; mount /; selector; } > "$T/deployment.yaml"; release v1.0.1
get v1.0.0
must update app@v1.0.1 --dry-run; needs_review new-privileges; says 'host access'
must update app@v1.0.1 --dry-run --no-build; needs_review new-privileges; says 'only the files of the chart'
exit 0
