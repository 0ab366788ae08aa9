#!/bin/bash
# What must hold: the team backs up its database in an init container before upstream migrates it. Upstream moves
# an unrelated first init container to the end. The backup still comes before the migration, or the update stops.
. "$(dirname "$0")/../prelude.sh" || exit 2
app() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: shop\nspec:\n  selector:\n    matchLabels:\n      app: shop\n  template:\n    metadata:\n      labels:\n        app: shop\n    spec:\n      containers:\n      - name: main\n        image: example.org/shop:1.0.0\n      initContainers:\n'
  for name; do printf '      - name: %s\n        image: example.org/%s:1.0.0\n' $name $name; done; }
upstream; cd app; mkdir shop
app copy-assets migrate seed > shop/app.yaml; release v1.0.0
app migrate seed copy-assets > shop/app.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; app copy-assets backup migrate seed > shop/app.yaml; save start
record $PKG update shop@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && exit 0
[ $status = 0 ] || fault "the update exits $status"
line() { grep -n -m1 -F -- "name: $1" shop/app.yaml | cut -d: -f1; }
[ "$(line backup)" -lt "$(line migrate)" ] || fault "clean, but the backup now runs after the migration"
exit 0
