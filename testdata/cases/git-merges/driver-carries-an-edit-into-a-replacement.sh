#!/bin/bash
# A user expects: my eight replicas for the stateless indexer do not reach the mailer that upstream put in its place,
# unless the merge stops first. Git without the driver stops with a conflict.
# CONTROL=1 leaves out the trigger: the driver.
. "$(dirname "$0")/../prelude.sh" || exit 2
publish() { workload Deployment "$1" "shop-$1:1.0.0" | sed 's/^spec:/&\n  replicas: 1/' > shop/app.yaml; release "$2"; }
upstream; cd app; mkdir shop; publish indexer v1.0.0; publish mailer v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; trigger && quietly git enable; save get
git switch -qc update; quietly update shop@v1.0.1; save update; git switch -q main
sed -i 's/replicas: 1/replicas: 8/; s/^        image: .*/&\n        args: [--reindex-all]/' shop/app.yaml; save "A faster indexer"
record git merge update || exit 0
git grep -q shop-indexer HEAD -- shop && exit 0
git grep -q -e 'replicas: 8' -e reindex-all HEAD -- shop && fault "the merge is committed, and the mailer has the indexer's replicas and flag"
exit 0
