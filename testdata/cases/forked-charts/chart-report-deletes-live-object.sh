#!/bin/bash
# A user expects: no report advises deleting an object that the updated chart still renders. Upstream
# replaces a fixed name with the release's name, and for this team's release the two are equal.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
chart() { printf 'apiVersion: v2\nname: %s\ndescription: A service\ntype: application\nversion: %s\nkubeVersion: ">=1.25.0-0"\nappVersion: "%s"\n' "$1" "$2" "$3" > "$1/Chart.yaml"; }
catalog; mkdir -p relay/templates; chart relay 1.0.0 3.4.0; echo 'port: 25' > relay/values.yaml
service() { printf 'apiVersion: v1\nkind: Service\nmetadata:\n  name: %s\nspec:\n  selector:\n    app: mail\n  ports:\n  - port: {{ .Values.port }}\n' "$1" > relay/templates/service.yaml; }
workload Deployment mail | sed 's|image: .*|image: "example.org/mail:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
service relay; release v1.0.0; chart relay 1.0.1 3.4.1
trigger && service '{{ .Release.Name }}'
release v1.0.1
team; quietly get "$URL/relay@v1.0.0" relay; helm_release relay; save get
record $PKG update relay@v1.0.1 --dry-run --format markdown; record $PKG update relay@v1.0.1 || fault "the update fails"
helm template relay relay | grep -q '^  name: relay$' || die "the Service is gone"
grep -q 'kubectl delete' "$W/out" && fault "the report advises deleting the Service that the release still has"
exit 0
