#!/bin/bash
# A user expects: a role that they only renamed, and upstream deletes, gives a collision and no `moved-value`.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; map web 'size: small' > app/deploy/web.yaml
cat > app/deploy/role.yaml <<'END'
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: reader
rules:
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: attach
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: reader}
END
perl -pe 's/reader/writer/; s/: attach/: write/; s/volumeattachments/storageclasses/; s/list, watch/create/' app/deploy/role.yaml > app/deploy/other.yaml
release v1.0.0; rm app/deploy/role.yaml; release v1.0.1
get v1.0.0; perl -pi -e 's/ # kpt-merge.*//' app/*.yaml  # as in an adopted copy
trigger && perl -pi -e 's/name: (reader|writer)/$&-blue/' app/{role,other}.yaml; save rename
must update app@v1.0.1; updated app v1.0.1
grep -q moved-value "$W/out" && fault "no value moved"
exit 0
