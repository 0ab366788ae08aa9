#!/bin/bash
# A user expects: a ConfigMap that the team appended to a file stays below the Namespace that it is
# in, so that `kubectl apply -f` works on a new cluster. Upstream moves its own first document down.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir shop
space() { printf 'apiVersion: v1\nkind: Namespace\nmetadata:\n  name: shop\n'; }
role() { printf 'apiVersion: scheduling.k8s.io/v1\nkind: PriorityClass\nmetadata:\n  name: shop\nvalue: 100\n'; }
web() { workload Deployment web | sed "s|^spec:|  namespace: shop\nspec:|; s|:1.0.0|:$1|"; }
{ space; echo ---; web 1.0.0; echo ---; role; } > shop/all.yaml; release v1.0.0
if trigger; then { role; echo ---; space; echo ---; web 1.0.1; } > shop/all.yaml
else { space; echo ---; web 1.0.1; echo ---; role; } > shop/all.yaml; fi; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
printf -- '---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ours\n  namespace: shop\ndata:\n  zone: north\n' >> shop/all.yaml; save edit
record $PKG update shop@v1.0.1 --fail-on-review; status=$?
order=$(sed -n 's/^kind: //p' shop/all.yaml | xargs)
grep -q web:1.0.1 shop/all.yaml || fault "upstream's change is missing"
case $order in *Namespace*ConfigMap*) ;; *) fault "exit $status, and the order is: $order";; esac
[ $status = 0 ] || fault "a needless stop, exit $status"
exit 0
