#!/bin/bash
# A user expects: a chart's template that the copy lacks does not stop `update --render`.
. "$(dirname "$0")/../prelude.sh" || exit 2
U=https://git.example.com/acme/app.git/deploy
upstream
cm() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\ndata:\n  size: %s\n' $1 > app/deploy/a.yaml; }
trigger && { mkdir -p app/deploy/chart/templates; printf 'apiVersion: v2\nname: c\nversion: 1.0.0\n' > app/deploy/chart/Chart.yaml; printf '{{- if .Values.on -}}\napiVersion: v1\nkind: ConfigMap\n{{- end }}\n' > app/deploy/chart/templates/a.yaml; }
cm small; release v1.0.0; cm large; release v1.1.0
team; must get $U@v1.0.0 app; rm -rf app/chart; echo chart/ > app/.krmignore
printf 'pipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/set-annotations:v0.1.4\n    configMap:\n      owner: us\n' >> app/Kptfile; must render app; save get
run update app@v1.1.0 --render || fault "the update stops at a file that the copy does not have"
exit 0
