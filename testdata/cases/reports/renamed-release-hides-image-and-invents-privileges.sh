#!/bin/bash
# A user expects: if a release renames its objects, the report still names the image that will run, and
# does not call access new that the package already had. CONTROL=1 leaves out the trigger: the names stay.
. "$(dirname "$0")/../prelude.sh" || exit 2
export COLUMNS=100
manifest() { cat <<END
apiVersion: v1
kind: ServiceAccount
metadata:
  name: $1
  namespace: edge
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: $1
rules:
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: $1
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: $1}
subjects:
- {kind: ServiceAccount, name: $1, namespace: edge}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: $1
  namespace: edge
spec:
  selector:
    matchLabels: {app: $1}
  template:
    metadata:
      labels: {app: $1}
    spec:
      serviceAccountName: $1
      containers:
      - name: $1
        image: example.org/$1:$2
        args: [--leader-lock=$1]
        envFrom: [{configMapRef: {name: $1}}]
END
}
name=door; trigger && name=edge-gateway
upstream; manifest door 2.7.0 > app/deploy/install.yaml; release v1.0.0
manifest $name 3.4.5 > app/deploy/install.yaml; release v1.1.0
get v1.0.0
run update app@v1.1.0 || fault "the update fails"
grep -q '3\.4\.5' "$W/out" || fault "the new image is not named"
grep -q new-privileges "$W/out" && fault "access that the package already had is called new"
exit 0
