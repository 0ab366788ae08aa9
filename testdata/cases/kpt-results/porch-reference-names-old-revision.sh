#!/bin/bash
# A user expects: after an update, nothing under the Kptfile's `upstream` names the old revision.
# Porch now records `upstream.ref.name`, and takes the base of a subpackage's next upgrade from it.
# Raising that name, removing it, or asking for a review are all right.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: %s\n' "$1"; }

upstream; cd app; mkdir shop; cd shop
kptfile shop > Kptfile; workload Deployment web > web.yaml; release shop/v1
sed -i 's/:1.0.0/:1.0.1/' web.yaml; release shop/v2
cd "$W"; team; must get "$U/app.git/shop@shop/v1" shop
trigger && sed -i 's/^  updateStrategy:/  ref:\n    name: catalog.shop.v1\n&/' shop/Kptfile
printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nmetadata: {name: policy, annotations: {config.kubernetes.io/local-config: "true"}}\nwarnings:\n- {check: major-version, then: ignore}\n' > pkgupdate.yaml
save get
run update shop@shop/v2 --fail-on-review; status=$?
trigger && [ $status = 3 ] && exit 0
[ $status = 0 ] && grep -q web:1.0.1 shop/web.yaml || fault "the update fails"
grep -q catalog.shop.v1 shop/Kptfile && fault "clean, and upstream.ref still names v1"
exit 0
