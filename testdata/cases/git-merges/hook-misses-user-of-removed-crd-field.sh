#!/bin/bash
# A user expects: if a policy makes `schema-violation` fail, the hook refuses a merge that brings
# an update which removes a CRD's field, while a colleague's new resource in another folder sets it.
# `update` refuses the same result.
# CONTROL=1 leaves out the trigger: the colleague's resource is in the package's folder.
. "$(dirname "$0")/../prelude.sh" || exit 2
crd() { printf 'apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata:\n  name: queues.example.org\nspec:\n  group: example.org\n  scope: Namespaced\n  names: {kind: Queue, plural: queues}\n  versions:\n  - name: v1\n    served: true\n    storage: true\n    schema:\n      openAPIV3Schema:\n        type: object\n        properties:\n          spec:\n            type: object\n            properties:\n              size: {type: integer}\n              %s: {type: boolean}\n' "$1"; }
queue() { printf 'apiVersion: example.org/v1\nkind: Queue\nmetadata:\n  name: %s\nspec:\n  size: 3\n  %s: true\n' "$1" "$2"; }
policy() { printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nmetadata:\n  name: policy\nwarnings:\n- {check: %s, then: fail}\n' "$1" > pkgupdate.yaml; }
upstream; cd app; mkdir broker; workload Deployment broker > broker/broker.yaml
crd durable > broker/crd.yaml; release v1.0.0
crd persistent > broker/crd.yaml; release v1.0.1
cd "$W"; team; mkdir apps; quietly get "$U/app.git/broker@v1.0.0" apps/broker
policy schema-violation; quietly git enable; save broker
git switch -q -c update; quietly update apps/broker@v1.0.1; save update
git switch -q main; folder=apps/broker; trigger && folder=teams/orders
mkdir -p $folder; queue orders durable > $folder/queue.yaml; save queue
$PKG update apps/broker@v1.0.1 --dry-run > "$W/log" 2>&1 < /dev/null
grep -q queue.yaml "$W/log" || { cat "$W/log"; die "update does not report the resource"; }
before=$(git rev-parse HEAD)
record git merge --no-edit update
[ "$(git rev-parse HEAD)" = "$before" ] || fault "the merge is committed, and the server would drop the field"
grep -q queue.yaml "$W/out" || fault "the merge stops without naming the file"
exit 0
