#!/bin/bash
# A user expects: a change in crds/ needs no review if it reaches the cluster or makes no difference there.
# Argo CD applies that folder. Flux replaces CRDs under CreateReplace, and creates a new one under Create.
# A CRD that moves from templates/ to crds/ survives under Argo CD, and under Helm if it had the policy `keep`.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
chart() { printf 'apiVersion: v2\nname: %s\ndescription: A service\ntype: application\nversion: %s\nkubeVersion: ">=1.25.0-0"\nappVersion: "%s"\n' "$1" "$2" "$3" > "$1/Chart.yaml"; }
catalog; mkdir -p relay/templates relay/crds; chart relay 1.0.0 3.4.0; echo 'port: 25' > relay/values.yaml
workload Deployment relay > relay/templates/deployment.yaml; crd Route routes target > relay/crds/route.yaml
crd Mailbox mailboxes owner | sed 's|^metadata:|&\n  annotations:\n    helm.sh/resource-policy: keep|' > relay/templates/mailbox.yaml
crd Alias aliases owner > relay/templates/alias.yaml
release v1.0.0
variant() { chart relay "$1" 3.4.0; release "v$1"; git reset -q --hard v1.0.0; }
crd Route routes target encryption > relay/crds/route.yaml; variant 1.0.1
crd Gate gates port > relay/crds/gate.yaml; variant 1.0.2
git mv relay/templates/mailbox.yaml relay/crds; variant 1.0.3
git mv relay/templates/alias.yaml relay/crds; variant 1.0.4
sed -i 's/^              target:$/&\n                description: Where the mail goes./' relay/crds/route.yaml; variant 1.0.5
is_clean() {
  cd "$W" && rm -rf team; team; quietly get "$URL/relay@v1.0.0" relay; "${@:2}"; save get
  record $PKG update "relay@$1" --fail-on-review || fault "the update stops: $*"
}
is_clean v1.0.1 application relay
is_clean v1.0.1 helm_release relay '' '  upgrade:\n    crds: CreateReplace\n'
is_clean v1.0.2 helm_release relay '' '  upgrade:\n    crds: Create\n'
is_clean v1.0.3 helm_release relay
is_clean v1.0.4 application relay
is_clean v1.0.5 helm_release relay
exit 0
