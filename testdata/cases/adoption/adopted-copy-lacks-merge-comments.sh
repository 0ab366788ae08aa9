#!/bin/bash
# A user expects: a colleague can run `kpt pkg update` on an adopted copy, or is told not to. kpt finds a moved
# resource only by `# kpt-merge: shop/web`; without it, it raises the lock, exits 0, and keeps the old image.
. "$(dirname "$0")/../prelude.sh" || exit 2
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n  namespace: shop\nspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: quay.io/acme/web:%s\n' "$1"; }
upstream() { git init -q up.git && cd up.git && mkdir p || die upstream; }
release() { save "$1"; git tag "$1"; }
UP=https://git.example.com/acme/up.git/p
upstream; for v in 0 1; do web 1.0.$v > p/web.yaml; web 1.0.$v | sed 's/web/api/' > p/api.yaml; release v1.0.$v; done
cd "$W"; team; mkdir p; git -C ../up.git archive v1.0.0:p | tar x -C p || die copy
! trigger || sed -i 's/namespace: shop/namespace: blue/' p/*.yaml; save copy
record $PKG adopt p $UP@v1.0.0 --remember || die adopt; save adopt
record $PKG update p@v1.0.1 || die update
grep -q 'namespace: shop\|kpt-merge: shop/web' p/web.yaml || ! grep -q '^upstream:' p/Kptfile || grep -qw kpt "$W/out" ||
  fault "kpt accepts this Kptfile, cannot match Deployment blue/web, and nothing says so"
exit 0
