#!/bin/bash
# A user expects: the Namespace that the team put directly above upstream's Deployment stays above it.
# Upstream moves its PriorityClass, the first document, to the end.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir shop
class() { printf 'apiVersion: scheduling.k8s.io/v1\nkind: PriorityClass\nmetadata:\n  name: shop\nvalue: 100\n'; }
web() { workload Deployment web | sed "s|^spec:|  namespace: shop\nspec:|; s|:1.0.0|:$1|"; }
{ class; echo ---; web 1.0.0; } > shop/all.yaml; release v1.0.0
if trigger; then { web 1.0.1; echo ---; class; } > shop/all.yaml
else { class; echo ---; web 1.0.1; } > shop/all.yaml; fi; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
sed -i 's/^---$/---\napiVersion: v1\nkind: Namespace\nmetadata:\n  name: shop\n---/' shop/all.yaml; save edit
record $PKG update shop@v1.0.1 --fail-on-review; status=$?
order=$(sed -n 's/^kind: //p' shop/all.yaml | xargs)
grep -q web:1.0.1 shop/all.yaml || fault "upstream's change is missing"
case $order in *Namespace*Deployment*) ;; *) fault "exit $status, and the order is: $order";; esac
[ $status = 0 ] || fault "a needless stop, exit $status"
exit 0
