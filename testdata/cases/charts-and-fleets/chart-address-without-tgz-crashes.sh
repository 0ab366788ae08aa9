#!/bin/bash
# A user expects: a chart that `helm pull` downloads can be fetched. The repository's index gives an address
# that does not end in .tgz, which Helm accepts, and it saves the archive under the last part of that address.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
chart() { printf 'apiVersion: v2\nname: %s\ndescription: A service\ntype: application\nversion: %s\nkubeVersion: ">=1.25.0-0"\nappVersion: "%s"\n' "$1" "$2" "$3" > "$1/Chart.yaml"; }
mkdir "$W/site"; serve_folder "$W/site"; SITE=http://127.0.0.1:$PORT
publish() { helm package "$1" -d "$W/site" > /dev/null && helm repo index "$W/site" --url "$SITE" || die "helm package"; }
mkdir -p relay/templates; chart relay 1.0.0 3.4.0; workload Deployment relay > relay/templates/deployment.yaml; publish relay
trigger && mv site/relay-1.0.0.tgz site/relay-1.0.0.tar.gz && sed -i 's/\.tgz$/.tar.gz/' site/index.yaml
helm template relay relay --repo "$SITE" --version 1.0.0 | grep -q relay:1.0.0 || die "Helm does not render it"
team; record $PKG get --chart "$SITE/relay@1.0.0" relay || fault "get fails"
grep -rq relay:1.0.0 relay || fault "the package lacks the Deployment"
exit 0
