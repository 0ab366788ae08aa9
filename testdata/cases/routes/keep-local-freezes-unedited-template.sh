#!/bin/bash
# A user expects: `--keep-local` updates a template whose only local difference is the merge comment of `get`.
. "$(dirname "$0")/../prelude.sh" || exit 2
template() { echo '{{- if .Values.enabled }}'; map "$1" 'port: "80"' "$2: {{ .Values.theme }}"; echo '{{- end }}'; }
upstream; mkdir app/deploy/templates; printf 'apiVersion: v2\nname: web\nversion: 1.0.0\n' > app/deploy/Chart.yaml
template web THEME > app/deploy/templates/web.yaml; template db THEME > app/deploy/templates/db.yaml; release v1.0.0
rm app/deploy/templates/db.yaml
template web WEB_THEME > app/deploy/templates/web.yaml; template db DB_THEME > app/deploy/templates/database.yaml; release v1.0.1
get v1.0.0
must update app@v1.0.1 --keep-local
has app/templates/web.yaml WEB_THEME
has app/templates/database.yaml DB_THEME
exit 0
