#!/bin/bash
# A user expects: under the strict verdict, a patch of a forked chart stops if it changes a template that the
# team's values switch on, or may switch on through a Secret that the repository does not have.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need helm
chart() { printf 'apiVersion: v2\nname: relay\ndescription: An invented service\ntype: application\nversion: %s\nappVersion: "%s"\n' "$1" "$2" > relay/Chart.yaml; }
catalog; mkdir -p relay/templates
printf 'image: example.org/relay\nreplicas: 1\nport: 25\nlogLevel: info\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: relay\ndata:\n  level: {{ .Values.logLevel }}\n' > relay/templates/config.yaml
echo 'worker: false' >> relay/values.yaml
worker() { { echo '{{- if .Values.worker }}'; workload Deployment worker; echo "        args: [$1]"; echo '{{- end }}'; } > relay/templates/worker.yaml; }
worker --keep; chart 1.4.0 3.4.0; release relay-1.4.0; worker --purge; chart 1.4.1 3.4.1; release relay-1.4.1
for values in '    worker: true\n' '  valuesFrom:\n  - kind: Secret\n    name: relay-values\n'; do
  new_team; quietly get "$URL/relay@relay-1.4.0" relay; flux "$values"; save fork
  PKGUPDATE_VERDICT=strict record $PKG update relay@relay-1.4.1 --fail-on-review; [ $? = 3 ] || fault "a new flag passes with: $values"
done
exit 0
