#!/bin/bash
# A user expects: `resolve` asks before it stages my flag for the indexer in the mailer that upstream put in its place, also if it
# asks about another value of that file.
# CONTROL=1 leaves out the trigger: the other collision.
. "$(dirname "$0")/../prelude.sh" || exit 2
args() { echo '        args:'; printf -- '        - %s\n' "$@"; }
need script
app() { workload Deployment shop | sed "s/^spec:/&\n  replicas: $1/; s/name: main/name: $2/; s/shop:1/shop-$2:1/"; }
upstream; cd app; mkdir shop; app 1 indexer > shop/app.yaml; release v1.0.0; app 2 mailer > shop/app.yaml; release v1.0.1
cd "$W"; team; must get "$U/app.git/shop@v1.0.0" shop; must git enable; save get
git switch -qc update; must update shop@v1.0.1; save update; git switch -q main
args --reindex-all >> shop/app.yaml; trigger && sed -i 's/replicas: 1/replicas: 5/' shop/app.yaml; save ours
record git merge update && die "the merge has no conflict"
# The user keeps the own side in the first question, and then leaves.
printf 'l\nq\n' | timeout 60 script -qec "$PKG resolve" /dev/null >> "$W/out" 2>&1
record git commit --no-edit || exit 0
git grep -q shop-indexer HEAD -- shop && exit 0
git grep -q reindex-all HEAD -- shop && fault "nothing was asked about it, and the mailer has the indexer's flag"
exit 0
