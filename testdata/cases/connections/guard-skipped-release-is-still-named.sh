#!/bin/bash
# A user expects: the report names a skipped release that has no notes, although it was tagged after the last fetch,
# with either protocol of Git, and beside a branch whose name is not ASCII.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/connections.sh"
notes() { { printf '## %s\n\n- A new mode.\n\n' "$1"; cat shop/CHANGELOG.md 2> /dev/null; } > "$W/new"; mv "$W/new" shop/CHANGELOG.md; }
upstream; rmdir app/deploy; cd app; version one; notes 1.0.0; release v1.0.0
cd "$W"; team; quietly get "$SSH_URL/shop@v1.0.0" shop; save get; quietly update shop
cd "$W/app"; version two; save two; git tag -a -m two v1.0.1; version three; notes 1.0.2; release v1.0.2
cd "$W/team"
check() {
  : > "$W/out"; update shop@v1.0.2 --dry-run --format markdown
  grep -qF v1.0.1 "$W/out" || fault "the release without notes is not named $1"
}
check "at first"
git -C "$W/app" branch größe; check "beside that branch"
git config --global protocol.version 0; check "with the old protocol"
