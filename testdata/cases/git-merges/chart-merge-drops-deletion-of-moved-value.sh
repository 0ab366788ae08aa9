#!/bin/bash
# A user expects: a warning if they delete a rendered key that a colleague moves, while both change the values.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
mkdir -p chart/templates repo
printf 'apiVersion: v2\nname: app\nversion: 1.0.0\n' > chart/Chart.yaml
map web 'level: verbose' 'zone: {{ .Values.zone }}' 'pool: {{ .Values.pool }}' > chart/templates/web.yaml
helm package chart -d repo > /dev/null || die package
serve_charts; team_with_driver; printf 'zone: east\npool: blue\n' > values.yaml
quietly get --chart "$REPO/app@1.0.0" app --values values.yaml; save get
git switch -qc colleague; sed -i s/east/west/ values.yaml; quietly update app
sed -i /level:/d app/web.yaml; trigger && map logging 'level: verbose' > app/logging.yaml; save move
git switch -q main; sed -i s/blue/green/ values.yaml; quietly update app
sed -i /level:/d app/web.yaml; save delete
record git merge --no-edit colleague; record $PKG resolve; record git commit --no-edit
committed app/web.yaml 'zone: west'; committed app/web.yaml 'pool: green'
trigger && says moved-value
exit 0
