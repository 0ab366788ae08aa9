#!/bin/bash
# A user expects: after Git's conflict, `resolve` does not stage my flag for the indexer in the mailer that upstream put
# in its place, as if nothing were in doubt. `update` stops for the same guess.
# CONTROL=1 leaves out the trigger: `resolve`.
. "$(dirname "$0")/../prelude.sh" || exit 2
publish() { workload Deployment "$1" "shop-$1:1.0.0" > shop/app.yaml; release "$2"; }
upstream; cd app; mkdir shop; publish indexer v1.0.0; publish mailer v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
git switch -qc update; quietly update shop@v1.0.1; save update; git switch -q main
sed -i 's/^        image: .*/&\n        args: [--reindex-all]/' shop/app.yaml; save "A thorough indexer"
record git merge update && die "Git alone has no conflict"
trigger && record $PKG resolve
record git commit --no-edit || exit 0
git grep -q shop-indexer HEAD -- shop && exit 0
git grep -q reindex-all HEAD -- shop && fault "nothing was asked, and the mailer has the indexer's flag"
exit 0
