#!/bin/bash
# A user expects: a kustomization whose helmCharts entry renders a forked chart counts as its overlay, so an update
# that drops the value which it sets needs a review.
# CONTROL=1 also keeps those values inside the chart, where they are checked.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
upstream; cd app; mkdir deploy/templates
printf 'apiVersion: v2\nname: shop\nversion: 1.0.0\n' > deploy/Chart.yaml
printf 'backup:\n  enabled: false\n' > deploy/values.yaml
printf '{{- if .Values.backup.enabled }}\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: backup\n{{- end }}\n' > deploy/templates/backup.yaml
printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: shop\n' > deploy/templates/account.yaml; release v1.0.0
sed -i 's/1.0.0/1.1.0/' deploy/Chart.yaml; sed -i 's/^backup:/snapshots:/' deploy/values.yaml; sed -i 's/Values.backup/Values.snapshots/' deploy/templates/backup.yaml; release v1.1.0
cd "$W"; team; D=apps/shop/charts/shop; quietly get $U/app.git/deploy@v1.0.0 $D
printf 'backup:\n  enabled: true\n' > apps/shop/values.yaml
printf 'helmCharts:\n  - name: shop\n    releaseName: shop\n    valuesFile: values.yaml\n' > apps/shop/kustomization.yaml
trigger || cp apps/shop/values.yaml $D/values-team.yaml
save deploy
run update $D@v1.1.0 --fail-on-review && fault "the update is clean, although the team's value backup.enabled is no longer read"
says needs-review; says stale-override; says 'line 2 has no effect'
exit 0
