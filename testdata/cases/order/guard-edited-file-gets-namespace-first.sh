#!/bin/bash
# A user expects: upstream's fix, which moves the Namespace to the top, reaches an edited file, and the
# team's own ConfigMap ends up below that Namespace. Keeping the team's order would lose this.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir shop
space() { printf 'apiVersion: v1\nkind: Namespace\nmetadata:\n  name: shop\n'; }
web() { workload Deployment web | sed "s|^spec:|  namespace: shop\nspec:\n  replicas: 1|"; }
{ web; echo ---; space; } > shop/all.yaml; release v1.0.0
{ space; echo ---; web; } > shop/all.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
sed -i 's/replicas: 1/replicas: 3/; s/^---$/---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ours\n  namespace: shop\n---/' shop/all.yaml; save edit
record $PKG update shop@v1.0.1 --fail-on-review || fault "a needless stop"
order=$(sed -n 's/^kind: //p' shop/all.yaml | xargs)
case $order in Namespace*ConfigMap*) ;; *) fault "the order is: $order";; esac
grep -q 'replicas: 3' shop/all.yaml || fault "the edit is gone"
exit 0
