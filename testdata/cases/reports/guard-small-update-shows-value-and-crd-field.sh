#!/bin/bash
# A user expects: the report of a small update shows a ConfigMap's changed value, and names a CRD's new field.
. "$(dirname "$0")/../prelude.sh" || exit 2
settings() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: backup\ndata:\n  LOG_LEVEL: %s\n' "$1"; }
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
          spec:
            type: object
            properties:
              keep:
                type: integer
END
}
upstream; settings sparse > app/deploy/settings.yaml; crd > app/deploy/crd.yaml; release v1.0.0
settings chatty > app/deploy/settings.yaml; printf '              quietHours:\n                type: string\n' >> app/deploy/crd.yaml; release v1.0.1
get v1.0.0
run update app@v1.0.1 || fault "the update fails"
for word in LOG_LEVEL sparse chatty; do grep -q $word "$W/out" || fault "the ConfigMap's change lacks $word"; done
grep -q quietHours "$W/out" || fault "the CRD's new field is not named"
exit 0
