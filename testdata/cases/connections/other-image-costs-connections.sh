#!/bin/bash
# A user expects: an update to a named tag of a small, cached upstream waits for one connection,
# also if some other program's image has a higher version than the package. CONTROL=1 gives it a lower one.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/connections.sh"
sidecar() { printf 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: proxy\nspec:\n  containers:\n  - name: proxy\n    image: example.org/proxy:%s\n' "$1" > shop/pod.yaml; }
upstream; rmdir app/deploy; cd app; version old
trigger && sidecar 7.4.2 || sidecar 0.4.2
release v1.0.0; version new; release v1.0.1
cd "$W"; team; quietly get "$SSH_URL/shop@v1.0.0" shop; save get
update shop@v1.0.1
grep -q 'mode: new' shop/settings.yaml || fault "not updated"
[ "$(in_a_row)" -le 1 ] || fault "$(in_a_row) connections, one after another"
