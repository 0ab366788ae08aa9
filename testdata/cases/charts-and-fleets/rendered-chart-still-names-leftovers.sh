#!/bin/bash
# A user expects: for a chart that is committed as manifests and applied with kubectl, an update still names
# the object that stays in the cluster, with the release's namespace. No Helm deletes it there.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
chart() { printf 'apiVersion: v2\nname: %s\ndescription: A service\ntype: application\nversion: %s\nkubeVersion: ">=1.25.0-0"\nappVersion: "%s"\n' "$1" "$2" "$3" > "$1/Chart.yaml"; }
mkdir "$W/site"; serve_folder "$W/site"; SITE=http://127.0.0.1:$PORT
publish() { helm package "$1" -d "$W/site" > /dev/null && helm repo index "$W/site" --url "$SITE" || die "helm package"; }
mkdir -p relay/templates; chart relay 1.0.0 3.4.0; workload Deployment relay > relay/templates/deployment.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Release.Name }}-logging\ndata:\n  level: info\n' > relay/templates/logging.yaml; publish relay
chart relay 1.0.1 3.4.0; rm relay/templates/logging.yaml; publish relay
team; quietly get --chart "$SITE/relay@1.0.0" relay --release mail --namespace prod; save get
record $PKG update relay@1.0.1 || fault "the update fails"
grep 'kubectl delete' "$W/out" | grep mail-logging | grep -q prod || fault "the leftover is not named"
exit 0
