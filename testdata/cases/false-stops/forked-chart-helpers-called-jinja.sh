#!/bin/bash
# A user expects: a forked chart whose `_helpers.tpl` only upstream changed updates without a warning,
# and nobody is told to put the Jinja tag `{% raw %}` into a Helm template.
# CONTROL=1 leaves out the trigger: upstream does not change the helpers.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; mkdir app/deploy/templates; printf 'apiVersion: v2\nname: web\nversion: 1.0.0\n' > app/deploy/Chart.yaml
helper() { printf '{{/*\nReturn the %s.\n*/}}\n{{- define "web.%s" -}}\n{{- .Values.%s | default "web" -}}\n{{- end -}}\n\n' "$1" "$1" "$1" >> app/deploy/templates/_helpers.tpl; }
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ include "web.name" . }}\n' > app/deploy/templates/config.yaml
helper name; release v1.0.0
trigger && helper fullname; sed -i s/1.0.0/1.0.1/ app/deploy/Chart.yaml; release v1.0.1
get v1.0.0; must update app@v1.0.1
grep -q local-template "$W/out" && fault "an unedited chart gets local-template"
updated app v1.0.1
