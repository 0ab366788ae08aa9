#!/bin/bash
# What must hold: if both branches updated a package, `resolve` still asks before it takes my flag for the indexer into
# the mailer that upstream put in its place. Without an edit of mine, there is nothing to ask.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; D=$W/app/deploy
workload Deployment indexer shop-indexer:1.0.0 > "$D/app.yaml"; release v1.0.0
workload Deployment indexer shop-indexer:1.0.1 > "$D/app.yaml"; release v1.0.1
workload Deployment mailer shop-mailer:1.0.0 > "$D/app.yaml"; release v1.0.2
get v1.0.0
git switch -qc update; quietly update app@v1.0.2; save update
git switch -q main; quietly update app@v1.0.1; save update
record git merge update && die "Git alone has no conflict"
record $PKG resolve || fault "two updates without an edit stop"
has app/app.yaml shop-mailer
git merge --abort
sed -i 's/^        image: .*/&\n        args: [--reindex-all]/' app/app.yaml; save "A thorough indexer"
record git merge update && die "Git alone has no conflict"
record $PKG resolve && fault "nothing was asked, and the mailer has the indexer's flag"
says 'is assumed to be the original'
git ls-files -u | grep -q app/app.yaml || fault "the file is no longer open"
exit 0
