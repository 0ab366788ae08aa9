#!/bin/bash
# The values file is encrypted by git-crypt, and the clone is locked. The error must ask to unlock it.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm git-crypt
mkdir -p chart/templates repo
printf 'apiVersion: v2\nname: app\nversion: 1.0.0\n' > chart/Chart.yaml
map web 'level: {{ .Values.level }}' > chart/templates/web.yaml
for version in 1.0.0 1.0.1; do helm package chart --version $version -d repo > /dev/null || die package; done
serve_charts
team
git-crypt init > /dev/null 2>&1 || die git-crypt
echo 'values.yaml filter=git-crypt diff=git-crypt' > .gitattributes
echo 'level: info' > values.yaml
quietly get --chart "$REPO/app@1.0.0" app --values values.yaml
save get
trigger && git-crypt lock
run update app@1.0.1
! trigger || says 'values.yaml is still encrypted; unlock'
