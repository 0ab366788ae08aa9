#!/bin/bash
# A user expects: the update of a forked chart advises no `kubectl delete` for what a template stops
# rendering. Helm deletes that itself, in the release's namespace. The advised command has no namespace,
# so it deletes a namesake wherever the user's context points, such as the object of another release.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
chart() { printf 'apiVersion: v2\nname: %s\ndescription: A service\ntype: application\nversion: %s\nkubeVersion: ">=1.25.0-0"\nappVersion: "%s"\n' "$1" "$2" "$3" > "$1/Chart.yaml"; }
catalog; mkdir -p relay/templates; chart relay 1.0.0 3.4.0; echo 'level: info' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "example.org/relay:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: relay-logging\ndata:\n  level: "{{ .Values.level }}"\n' > relay/templates/logging.yaml
release v1.0.0; chart relay 1.0.1 3.4.1
trigger && rm relay/templates/logging.yaml
release v1.0.1
team; quietly get "$URL/relay@v1.0.0" relay; helm_release relay; save get
record $PKG update relay@v1.0.1 --dry-run --format markdown; record $PKG update relay@v1.0.1 || fault "the update fails"
grep -q 3.4.1 relay/Chart.yaml || die "not updated"
grep -q 'kubectl delete' "$W/out" && fault "the report advises kubectl delete for an object of a Helm release"
exit 0
