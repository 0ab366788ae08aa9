#!/bin/bash
# A user expects: reports and commit messages hide a password that is the default of a template's expression, as they do if the template
# is not valid YAML. The team put its password there, and upstream changes the same line.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
VALUE=Tz6wQ9rkB3nV
template() { trigger || echo '{{- if .Values.enabled }}'; object v1 ConfigMap store; printf "data:\n  mode: plain\n  password: '{{ .Values.%s | default \"change-me\" }}'\n" $1; trigger || echo '{{- end }}'; }
catalog; mkdir -p store/templates; printf 'apiVersion: v2\nname: store\nversion: 1.0.0\n' > store/Chart.yaml; echo 'enabled: true' > store/values.yaml
template db > store/templates/config.yaml; release v1.0.0; template database > store/templates/config.yaml; release v1.0.1
team; quietly get "$URL/store@v1.0.0" store; sed -i s/change-me/$VALUE/ store/templates/config.yaml; save start
shown=; look() { grep $VALUE >> "$W/out" && shown="$shown $1"; }
for format in text markdown json; do $PKG update store@v1.0.1 --dry-run --format $format > "$W/report" 2>&1 < /dev/null || die "no $format report"; look $format < "$W/report"; done
$PKG update store@v1.0.1 --commit > /dev/null 2>&1 < /dev/null; look message < <(git log --format=%B)
[ -z "$shown" ] || fault "the password is shown by:$shown"
exit 0
