#!/bin/bash
# A user expects: each value that a forked chart stops reading gets a warning, even if another one moved.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm; upstream; mkdir app/deploy/templates
printf 'apiVersion: v2\nname: web\nversion: 1.0.0\n' > app/deploy/Chart.yaml
template() {
  echo '{{- if .Values.enabled }}'; deployment web web:1
  echo "          command: [{{ .Values.$1.command }}]"
  echo "          resources: {{ toJson .Values.$1.resources }}"; echo '{{- end }}'
}
printf 'enabled: true\ncron:\n  command: /cron.sh\n  resources: {}\n' > app/deploy/values.yaml
template cron > app/deploy/templates/web.yaml; release v1.0.0
printf 'enabled: true\ncron:\n  sidecar:\n    command: /cron.sh\n    resources: {}\n' > app/deploy/values.yaml
template cron.sidecar > app/deploy/templates/web.yaml; release v1.1.0
get v1.0.0; sed -i "s/{}/{limits: {memory: 333Mi}}/" app/values.yaml
trigger && sed -i 's,/cron.sh,/mycron.sh,' app/values.yaml
save edits; helm template web ./app | grep -q 333Mi || die "the limit is not rendered"
must update app@v1.1.0 --keep-local; updated app v1.1.0
helm template web ./app | grep -q 333Mi || says "cron.resources.*(no effect|moved it)"
exit 0
