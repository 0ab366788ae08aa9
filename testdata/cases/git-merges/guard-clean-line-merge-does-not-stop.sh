#!/bin/bash
# What must hold: what Git alone merges rightly does not stop with the driver: an edit in a renamed workload, and a
# field that both branches deleted.
. "$(dirname "$0")/../prelude.sh" || exit 2
publish() { workload Deployment "$1" shop:1.0.0 | sed 's/^spec:/&\n  revisionHistoryLimit: 4/' > shop/app.yaml; printf '        ports:\n        - containerPort: 80\n        resources:\n          limits:\n            memory: 64Mi\n' >> shop/app.yaml; }
upstream; cd app; mkdir shop; publish web; printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: shop\ndata:\n  a: one\n  b: two\n  legacy: old\n  c: three\n  d: four\n  e: five\n' > shop/config.yaml; release v1.0.0
publish storefront; sed -i '/legacy/d' shop/config.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; quietly git enable; save get
git switch -qc update; quietly update shop@v1.0.1; save update; git switch -q main
sed -i 's/64Mi/512Mi/' shop/app.yaml; sed -i '/legacy/d; s/five/six/' shop/config.yaml; save edits
record git merge update || fault "the merge stops"
grep -q 512Mi shop/app.yaml && grep -q 'name: storefront' shop/app.yaml && grep -q six shop/config.yaml || fault "a change is lost"
exit 0
