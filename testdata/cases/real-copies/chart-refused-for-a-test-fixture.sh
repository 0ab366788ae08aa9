#!/bin/bash
# A user expects: a forked chart is adopted, although the team left out upstream's test fixtures
# and added a plain manifest of the same kind.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
chart() { printf 'apiVersion: v2\nname: relay\ndescription: An invented service\ntype: application\nversion: %s\nappVersion: "%s"\n' "$1" "$2" > relay/Chart.yaml; }
catalog; mkdir -p relay/templates
printf 'image: example.org/relay\nreplicas: 1\nport: 25\nlogLevel: info\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: relay\ndata:\n  level: {{ .Values.logLevel }}\n' > relay/templates/config.yaml
mkdir relay/test; printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: smoke\n' > relay/test/account.yaml
for t in deployment config; do sed -i -e '1i {{- if .Values.replicas }}' -e '$a {{- end }}' -e 's/^  name: relay/  name: {{ template "relay.name" . }}/' relay/templates/$t.yaml; done
echo '{{- define "relay.name" }}relay{{ end }}' > relay/templates/_helpers.tpl
chart 1.4.0 3.4.0; release relay-1.4.0; cp -r relay "$W/copy"; chart 1.4.1 3.4.1; release relay-1.4.1
new_team; cp -r "$W/copy" relay; trigger && rm -r relay/test
printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: backup\n  labels:\n    team: mail\nautomountServiceAccountToken: false\n' > relay/templates/backup.yaml
save copy; record $PKG adopt relay "$URL/relay" || fault "the fork is refused"; save adopt
record $PKG update relay@relay-1.4.1 --fail-on-review || fault "the update stops"
[ "$(field appVersion)" = 3.4.1 ] || fault "the release is missing"
exit 0
