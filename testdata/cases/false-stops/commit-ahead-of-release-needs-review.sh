#!/bin/bash
# A user expects: their copy is from `main`, and the newest release is a fix on an older branch, which lacks that commit.
# The update takes away what `main` had, so it needs a review.
. "$(dirname "$0")/../prelude.sh" || exit 2
shop() { deployment shop "example.org/shop:$1"; shift; echo '          args:'; printf '            - %s\n' "$@"; }
upstream; shop v1.9.0 --port=80 --store=old > app/deploy/app.yaml; release v1.9.0
cd app; shop main --port=80 --store=new --migrate > deploy/app.yaml; save "a new storage format"; cp deploy/app.yaml "$W/copy.yaml"
git switch -qc release-1.9 v1.9.0; shop v1.9.1 --port=80 --store=old > deploy/app.yaml; release v1.9.1; git switch -q main; cd ..
team; mkdir shop; cp "$W/copy.yaml" shop/app.yaml; save copy
quietly adopt shop "$U/app.git/deploy"; save track
grep -q "$(git -C "$W/app" rev-parse main)" shop/Kptfile || die "the commit is not locked"
must update shop@v1.9.1; updated shop v1.9.1; needs_review major-version; git reset -q --hard
must update shop@latest
grep -q -e --store=new shop/app.yaml || needs_review major-version
exit 0
