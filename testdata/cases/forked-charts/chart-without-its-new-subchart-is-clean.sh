#!/bin/bash
# A user expects: with `--no-recurse`, a forked chart that now needs a named template of its subchart's next version is not clean.
# The team installs it by hand, so no HelmRelease gives its values. Needs helm.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
catalog; mkdir -p app/templates app/charts kit/templates
printf 'apiVersion: v2\nname: kit\nversion: 1.0.0\ntype: library\n' > kit/Chart.yaml; echo '{{- define "kit.name" -}}app{{- end }}' > kit/templates/_all.tpl; release kit/v1.0.0
echo '{{- define "kit.port" -}}80{{- end }}' >> kit/templates/_all.tpl; sed -i s/1.0.0/1.0.1/ kit/Chart.yaml; release kit/v1.0.1
quietly get "$URL/kit@kit/v1.0.0" app/charts/kit; echo 'level: info' > app/values.yaml
printf 'apiVersion: v2\nname: app\nversion: 1.0.0\ndependencies:\n- name: kit\n  version: 1.x\n' > app/Chart.yaml
{ object v1 ConfigMap '{{ include "kit.name" . }}'; printf 'data:\n  level: {{ .Values.level }}\n'; } > app/templates/config.yaml; release app/v1.0.0
quietly update app/charts/kit@kit/v1.0.1; echo '  port: {{ include "kit.port" . | quote }}' >> app/templates/config.yaml; release app/v1.0.1
team; quietly get "$URL/app@app/v1.0.0" app; save start; helm template app app > /dev/null || die "the old chart does not render"
record $PKG update app@app/v1.0.1 --fail-on-review $(trigger && echo --no-recurse); status=$?
[ $status = 3 ] && trigger && exit 0
[ $status = 0 ] || fault "the update exits $status"
helm template app app > /dev/null 2>> "$W/out" || fault "clean, but the chart no longer renders, whatever its values"
exit 0
