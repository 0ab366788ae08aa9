#!/bin/bash
# A user expects: the report counts an edit as kept, also if upstream changed only its neighbour in the file.
. "$(dirname "$0")/../prelude.sh" || exit 2
class() { printf -- '---\napiVersion: storage.k8s.io/v1\nkind: StorageClass\nmetadata:\n  name: disk\nprovisioner: acme.example/disk\nreclaimPolicy: Delete\n'; }
upstream; for v in 1.0.0 1.0.1; do { deployment disk acme/disk:$v; class; } > app/deploy/all.yaml; release v$v; done
get v1.0.0
if trigger; then sed -i 's/Delete/Retain/' app/all.yaml; else sed -i 's/^  template:/  replicas: 3\n&/' app/all.yaml; fi; save edit
must update app@v1.0.1
says 'Your edits, kept \(1\)'; says '1 of yours kept'
exit 0
