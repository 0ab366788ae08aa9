#!/bin/bash
# What must hold: the driver still settles what Git cannot, where the file shows that nothing is lost: neighbouring
# edits, different deletions, one equal edit on both branches, and a different new resource on each.
. "$(dirname "$0")/../prelude.sh" || exit 2
variable() { printf '        - name: %s\n          valueFrom:\n            fieldRef:\n              fieldPath: %s\n' "$1" "$2"; }
account() { printf -- '---\napiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: %s\n' "$1"; }
upstream; cd app; mkdir web
{ workload Deployment web | sed 's/^spec:/&\n  replicas: 1\n  minReadySeconds: 5/'; echo '        env:'; variable POD metadata.name; variable NODE spec.nodeName; variable ADDRESS status.podIP; } > web/app.yaml; release v1.0.0
sed -i 's/minReadySeconds: 5/minReadySeconds: 9/; s/web:1.0.0/web:1.0.1/; /name: POD/,+3d' web/app.yaml; account theirs >> web/app.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/web@v1.0.0" web; quietly git enable; save get
git switch -qc update; quietly update web@v1.0.1; save update; git switch -q main
sed -i 's/replicas: 1/replicas: 4/; s/web:1.0.0/web:1.0.1/; /name: NODE/,+3d' web/app.yaml; account ours >> web/app.yaml; save edits
record git merge update || fault "the merge stops"
for text in 'replicas: 4' 'minReadySeconds: 9' web:1.0.1 ADDRESS 'name: theirs' 'name: ours'; do grep -q "$text" web/app.yaml || fault "no $text"; done
grep -q -e POD -e NODE web/app.yaml && fault "a deleted variable is back"
exit 0
