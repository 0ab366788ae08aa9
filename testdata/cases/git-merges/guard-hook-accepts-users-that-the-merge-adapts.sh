#!/bin/bash
# A user expects: the hook judges the merged repository. If the update's branch also adapts the resource
# that set a removed field, and a colleague's new resource does not set it, the merge goes through.
. "$(dirname "$0")/../prelude.sh" || exit 2
crd() { printf 'apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata:\n  name: queues.example.org\nspec:\n  group: example.org\n  scope: Namespaced\n  names: {kind: Queue, plural: queues}\n  versions:\n  - name: v1\n    served: true\n    storage: true\n    schema:\n      openAPIV3Schema:\n        type: object\n        properties:\n          spec:\n            type: object\n            properties:\n              size: {type: integer}\n              %s: {type: boolean}\n' "$1"; }
queue() { printf 'apiVersion: example.org/v1\nkind: Queue\nmetadata:\n  name: %s\nspec:\n  size: 3\n  %s: true\n' "$1" "$2"; }
policy() { printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nmetadata:\n  name: policy\nwarnings:\n- {check: %s, then: fail}\n' "$1" > pkgupdate.yaml; }
upstream; cd app; mkdir broker; workload Deployment broker > broker/broker.yaml
crd durable > broker/crd.yaml; release v1.0.0
crd persistent > broker/crd.yaml; release v1.0.1
cd "$W"; team; mkdir -p apps teams; quietly get "$U/app.git/broker@v1.0.0" apps/broker
queue orders durable > teams/orders.yaml
policy schema-violation; quietly git enable; save broker
git switch -q -c update; queue orders persistent > teams/orders.yaml; save adapt
quietly update apps/broker@v1.0.1; save update
git switch -q main; queue mail durable | grep -v durable > teams/mail.yaml
echo '  replicas: 2' >> apps/broker/broker.yaml; save queue
record git merge --no-edit update || fault "a sound merge is refused"
grep -qE 'teams/(orders|mail).yaml: ' "$W/out" && fault "the hook warns of a resource that is valid"
exit 0
