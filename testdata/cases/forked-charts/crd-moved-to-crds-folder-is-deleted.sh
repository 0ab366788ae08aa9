#!/bin/bash
# A user expects: an update that makes Helm delete a CRD, and with it every resource of that kind, is not
# clean. Upstream moves a CRD from templates/ to crds/. That folder is no part of a release, so the upgrade
# finds the CRD gone and deletes it, unless the live object has helm.sh/resource-policy: keep.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
chart() { printf 'apiVersion: v2\nname: %s\ndescription: A service\ntype: application\nversion: %s\nkubeVersion: ">=1.25.0-0"\nappVersion: "%s"\n' "$1" "$2" "$3" > "$1/Chart.yaml"; }
catalog; mkdir -p relay/templates; chart relay 1.0.0 3.4.0; echo 'replicas: 1' > relay/values.yaml
crd Mailbox mailboxes owner quota > relay/templates/mailbox-crd.yaml
workload Deployment relay | sed 's|image: .*|image: "example.org/relay:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
release v1.0.0; chart relay 1.0.1 3.4.1
trigger && mkdir relay/crds && git mv relay/templates/mailbox-crd.yaml relay/crds/
release v1.0.1
team; quietly get "$URL/relay@v1.0.0" relay; helm_release relay; save get
record $PKG update relay@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && trigger && grep -q -i mailbox "$W/out" && exit 0
[ $status = 0 ] || fault "the update fails, or stops without naming the CRD"
helm template relay relay | grep -q mailboxes.example.org || fault "clean, but the upgrade deletes the CRD and all Mailboxes"
exit 0
