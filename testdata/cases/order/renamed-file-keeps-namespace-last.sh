#!/bin/bash
# A user expects: upstream's fix, which moves the Namespace to the top of a file, arrives also if the
# team gave the file another name.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir shop
space() { printf 'apiVersion: v1\nkind: Namespace\nmetadata:\n  name: shop\n'; }
web() { workload Deployment web | sed "s|^spec:|  namespace: shop\nspec:\n  replicas: 1|; s|:1.0.0|:$1|"; }
{ web 1.0.0; echo ---; space; } > shop/all.yaml; release v1.0.0
{ space; echo ---; web 1.0.1; } > shop/all.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
sed -i 's/replicas: 1/replicas: 3/' shop/all.yaml; file=shop/all.yaml
trigger && file=shop/shop.yaml && git mv shop/all.yaml $file
save edit
record $PKG update shop@v1.0.1 --fail-on-review; status=$?
grep -q web:1.0.1 $file && grep -q 'replicas: 3' $file || fault "a change is missing"
order=$(sed -n 's/^kind: //p' $file | xargs)
[ "$order" = "Namespace Deployment" ] || fault "exit $status, and the order is: $order"
[ $status = 0 ] || fault "a needless stop, exit $status"
exit 0
