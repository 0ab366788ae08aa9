#!/bin/bash
# A user expects: an update of a small, cached upstream to `latest` waits for one connection that lists the tags,
# and one that fetches. CONTROL=1 names the tag.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/connections.sh"
upstream; rmdir app/deploy; cd app; version old; release v1.0.0; version new; release v1.0.1
cd "$W"; team; quietly get "$SSH_URL/shop@v1.0.0" shop; save get
trigger && ref=latest || ref=v1.0.1
update "shop@$ref"
grep -q 'mode: new' shop/settings.yaml || fault "not updated"
[ "$(in_a_row)" -le 2 ] || fault "$(in_a_row) connections, one after another"
