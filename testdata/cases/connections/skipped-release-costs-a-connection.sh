#!/bin/bash
# A user expects: an update to a named tag of a small, cached upstream waits for one connection,
# also if it skips a release and upstream has a changelog. CONTROL=1 leaves out the changelog.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/connections.sh"
upstream; rmdir app/deploy; cd app
for v in 1.0.0 1.0.1 1.0.2; do
  version "m$v"
  trigger && { printf '## %s\n\n- A new mode.\n\n' "$v"; cat shop/CHANGELOG.md 2> /dev/null; } > "$W/new"
  trigger && mv "$W/new" shop/CHANGELOG.md
  release "v$v"
done
cd "$W"; team; quietly get "$SSH_URL/shop@v1.0.0" shop; save get
update shop@v1.0.2
grep -q m1.0.2 shop/settings.yaml || fault "not updated"
[ "$(in_a_row)" -le 1 ] || fault "$(in_a_row) connections, one after another"
