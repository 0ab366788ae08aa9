#!/bin/bash
# A user expects: a copy into which the team wrote a template expression has each resource once
# after an update, without a stop, also if upstream moved its Namespace to the top of the file.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir shop
space() { printf 'apiVersion: v1\nkind: Namespace\nmetadata:\n  name: shop\n'; }
config() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\n  namespace: shop\ndata:\n  level: %s\n' "$1"; }
web() { workload Deployment web | sed "s|^spec:|  namespace: shop\nspec:\n  replicas: $1|"; }
{ web 1; echo ---; config info; echo ---; space; } > shop/all.yaml; release v1.0.0
if trigger; then { space; echo ---; web 1; echo ---; config warn; } > shop/all.yaml
else { web 1; echo ---; config warn; echo ---; space; } > shop/all.yaml; fi; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
sed -i 's/replicas: 1/replicas: {{ web_replicas }}/' shop/all.yaml; save edit
record $PKG update shop@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && record $PKG update shop@v1.0.1
for kind in Deployment ConfigMap Namespace; do
  count=$(grep -c "^kind: $kind" shop/all.yaml)
  [ "$count" = 1 ] || fault "the file has $count of kind $kind"
done
grep -q 'replicas: {{ web_replicas }}' shop/all.yaml || fault "the expression is gone"
grep -q 'level: warn' shop/all.yaml || fault "upstream's change is missing"
[ $status = 0 ] || fault "a needless stop, exit $status"
exit 0
