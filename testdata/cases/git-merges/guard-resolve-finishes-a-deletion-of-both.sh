#!/bin/bash
# What must hold: if both branches really deleted one resource, the merge ends without a question: by itself, or after
# `resolve` without a terminal.
. "$(dirname "$0")/../prelude.sh" || exit 2
account() { printf -- '---\napiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: legacy\n'; }
upstream; cd app; mkdir web; { workload Deployment web; account; } > web/app.yaml; release v1.0.0
workload Deployment web | sed 's/1.0.0/1.0.1/' > web/app.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/web@v1.0.0" web; quietly git enable; save get
git switch -qc update; quietly update web@v1.0.1; save update; git switch -q main
sed -i '/^---/,$d; s/^spec:/&\n  replicas: 3/' web/app.yaml; save edits
record git merge update || { record $PKG resolve && record git commit --no-edit; } || fault "the merge needs a person"
grep -q 'replicas: 3' web/app.yaml && grep -q 1.0.1 web/app.yaml && ! grep -q legacy web/app.yaml || fault "the result is wrong"
exit 0
