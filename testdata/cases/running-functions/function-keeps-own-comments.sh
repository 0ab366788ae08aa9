#!/bin/bash
# A user expects: an update through `kpt fn eval` keeps every comment of a resource that it changes, and
# writes none of kpt's tracking annotations, also when the resource shares its file with others.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kpt
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: %s\n' "$1"; }

upstream; cd app; mkdir shop; cd shop
kptfile shop > Kptfile
{ echo '# Shop, by its makers'; workload Deployment web; echo ---; echo '# the queue'; workload Deployment queue; } > all.yaml; release v1.0.0
sed -i 's/:1.0.0/:1.0.1/' all.yaml; release v1.0.1
cd "$W"; team; must get "$U/app.git/shop@v1.0.0" shop; save get
sed -i 's/^  template:/  # ask the blue team\n&/; s/- name: main/& # do not rename/' shop/all.yaml; save edit
record kpt fn eval shop --exec "$PKG fn" -- ref=v1.0.1 failOnReview=true || fault "the function fails or stops"
git show HEAD:shop/all.yaml | sed 's/:1.0.0/:1.0.1/' | diff - shop/all.yaml >> "$W/out" || fault "more than the tags changed"
exit 0
