#!/bin/bash
# A user expects: if upstream only regroups the rules of a role, no report lists a permission as gained or lost.
. "$(dirname "$0")/../prelude.sh" || exit 2
role() { printf 'apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata:\n  name: worker\nrules:\n'; }
rule() { printf -- '- apiGroups:\n  - ""\n  resources:\n'; printf '  - %s\n' "$@"; printf '  verbs:\n  - get\n  - list\n'; }
upstream; { role; rule configmaps; rule events; rule pods; } > app/deploy/role.yaml; release v1.0.0
if trigger; then { role; rule configmaps events pods; } > app/deploy/role.yaml; else rule services >> app/deploy/role.yaml; fi; release v1.0.1
get v1.0.0
for form in text details markdown; do
  must update app@v1.0.1 --dry-run --format $form; says 'regrouped'
  grep -q pods "$W/out" && fault "access to pods is listed as changed"
done
exit 0
