#!/bin/bash
# A user expects: a fork is adopted at the release that its files come from, although the team's own number
# for the chart was once a release of upstream. The template that the team deleted stays deleted.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
grow() { for part in "$@"; do printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: relay-%s\ndata:\n  %s-mode: fast\n  %s-size: large\n' $part $part $part > relay/templates/$part.yaml; done; }
chart() { printf 'apiVersion: v2\nname: relay\ndescription: An invented service\ntype: application\nversion: %s\nappVersion: "%s"\n' "$1" "$2" > relay/Chart.yaml; }
catalog; mkdir -p relay/templates
printf 'image: example.org/relay\nreplicas: 1\nport: 25\nlogLevel: info\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: relay\ndata:\n  level: {{ .Values.logLevel }}\n' > relay/templates/config.yaml
chart 1.0.0 3.4.0; release relay-1.0.0
grow queue spool alias
printf 'apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata:\n  name: relay-admin\nspec:\n  defaultBackend:\n    service:\n      name: relay\n      port:\n        number: 8080\n' > relay/templates/admin.yaml
chart 1.7.0 3.4.0; release relay-1.7.0; cp -r relay "$W/copy"
chart 1.7.1 3.4.0; echo '  retries: "3"' >> relay/templates/config.yaml; release relay-1.7.1
new_team; cp -r "$W/copy" relay; rm relay/templates/admin.yaml
trigger && set_version 1.0.0
save copy; record $PKG adopt relay "$URL/relay" || fault "the fork is refused"; save adopt
record $PKG update relay@relay-1.7.1 || fault "the update fails"
grep -q retries relay/templates/config.yaml || fault "the release is missing"
[ ! -e relay/templates/admin.yaml ] || fault "the Ingress that the team deleted is back"
exit 0
