#!/bin/bash
# A user expects: an update from a repository with thousands of files downloads only those of the package,
# with an empty cache or a filled one.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/connections.sh"
upstream; rmdir app/deploy; cd app; mkdir source
for i in $(seq 3000); do echo "line $i" > "source/$i.txt"; done
for v in 0 1 2; do version "m$v"; release "v1.0.$v"; done
cd "$W"; team; quietly get "$SSH_URL/shop@v1.0.0" shop; save get
blobs() { find "$W/cache" -type d -name objects -prune | while read -r o; do git --git-dir "${o%/objects}" cat-file --batch-all-objects --batch-check; done | grep -c ' blob '; }
check() { [ "$(blobs)" -le 100 ] || fault "$(blobs) files were downloaded $1"; }
update shop@v1.0.1 --dry-run; check "for a tag"
update shop@latest --dry-run; check "for latest"
rm -rf "$W/cache"; update shop@v1.0.2; check "into an empty cache"
