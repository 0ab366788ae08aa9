#!/bin/bash
# A user expects: upstream's fix, which moves the Namespace to the top of a file, arrives also if the
# team noted in the first line where the file comes from. The note stays in the file.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir shop
space() { printf 'apiVersion: v1\nkind: Namespace\nmetadata:\n  name: shop\n'; }
web() { workload Deployment web | sed "s|^spec:|  namespace: shop\nspec:\n  replicas: 1|"; }
{ web; echo ---; space; } > shop/all.yaml; release v1.0.0
{ space; echo ---; web; } > shop/all.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
sed -i 's/replicas: 1/replicas: 3/' shop/all.yaml
trigger && sed -i '1i # Copied from the catalog. Ask the platform team before you edit it.\n' shop/all.yaml
save edit
record $PKG update shop@v1.0.1 --fail-on-review; status=$?
order=$(sed -n 's/^kind: //p' shop/all.yaml | xargs)
[ "$order" = "Namespace Deployment" ] || fault "exit $status, and the order is: $order"
grep -q 'replicas: 3' shop/all.yaml || fault "the edit is gone"
trigger && { grep -q 'Copied from' shop/all.yaml || fault "the comment is gone"; }
[ $status = 0 ] || fault "a needless stop, exit $status"
exit 0
