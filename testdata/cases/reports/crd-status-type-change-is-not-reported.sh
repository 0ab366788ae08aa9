#!/bin/bash
# A user expects: the report names a field of a CRD whose type changes, also under `status`. The stored
# objects still have the old type, so the new controller cannot read them.
# CONTROL=1 leaves out the trigger: the field is under `spec`.
. "$(dirname "$0")/../prelude.sh" || exit 2
export COLUMNS=100
part=spec; trigger && part=status
crd() { cat <<END
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: backups.example.org
spec:
  group: example.org
  names: {kind: Backup, plural: backups}
  scope: Namespaced
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          $part:
            type: object
            properties:
              lastAttempt:
                type: $1
END
}
workload() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: backup\nspec:\n  template:\n    spec:\n      containers:\n      - name: main\n        image: example.org/backup:%s\n' "$1"; }
upstream; crd boolean > app/deploy/crd.yaml; workload 1.0.0 > app/deploy/controller.yaml; release v1.0.0
crd string > app/deploy/crd.yaml; workload 1.0.1 > app/deploy/controller.yaml; release v1.0.1
get v1.0.0
sed -i 's/^  template:/  replicas: 2\n&/' app/controller.yaml; save replicas
PKGUPDATE_VERDICT=strict run update app@v1.0.1 || fault "the update fails"
grep -q lastAttempt "$W/out" || fault "the field whose type changes is not named"
exit 0
