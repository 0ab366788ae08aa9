#!/bin/bash
# A user expects: a forked chart gets upstream's appVersion and new templates, at the chart's own tags.
# The team rewrote Chart.yaml, moved the CRD, and left out the changelog and the unit tests.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; c=app/charts/relay; mkdir -p $c/templates $c/tests $c/crds
chart() { printf 'apiVersion: v2\nname: %s\nversion: %s\nappVersion: "%s"\n' "$@"; }
chart relay 0.9.0 3.3.0 > $c/Chart.yaml
printf 'image: example.org/relay\nreplicas: 1\nport: 25\nlogLevel: info\n' > $c/values.yaml
deployment '{{ .Release.Name }}' '"{{ .Values.image }}:{{ .Chart.AppVersion }}"' > $c/templates/deployment.yaml
map '{{ .Release.Name }}' 'level: {{ .Values.logLevel }}' > $c/templates/config.yaml
printf 'apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata:\n  name: routes.example.org\n' > $c/crds/route.yaml
for name in image port level labels names limits; do echo "suite: $name" > $c/tests/${name}_test.yaml; done
echo '# Changelog' > $c/CHANGELOG.md
release v3.4.0
chart relay 1.0.0 3.4.0 > $c/Chart.yaml; echo '- Use 3.4.0' >> $c/CHANGELOG.md
release relay-helm-chart-1.0.0; cp -r $c copy
chart relay 1.0.1 3.4.1 > $c/Chart.yaml; map '{{ .Release.Name }}-queue' 'size: small' > $c/templates/queue.yaml
release relay-helm-chart-1.0.1

team; mv ../copy relay; chart platform-relay 1.0.0 3.4.0 > relay/Chart.yaml
trigger && { rm -r relay/tests relay/CHANGELOG.md; mv relay/crds relay/files; }
save copy
must adopt relay "$U/app.git/charts/relay"; save adopt
updated relay relay-helm-chart-1.0.0
must update relay@latest
has relay/Chart.yaml 'appVersion: "3.4.1"'
has relay/Chart.yaml 'name: platform-relay'
has relay/templates/queue.yaml 'size: small'
