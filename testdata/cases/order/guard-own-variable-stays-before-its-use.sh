#!/bin/bash
# What must hold: the team put a variable before the one in which it uses it as $(NAME). Upstream sorts its
# variables, which moves an unrelated first one to the end. The update is clean, and the reference still expands.
. "$(dirname "$0")/../prelude.sh" || exit 2
app() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: shop\nspec:\n  selector:\n    matchLabels:\n      app: shop\n  template:\n    metadata:\n      labels:\n        app: shop\n    spec:\n      containers:\n      - name: main\n        image: example.org/shop:1.0.0\n        env:\n'
  for pair; do printf '        - name: %s\n          value: %s\n' "${pair%%=*}" "${pair#*=}"; done; }
upstream; cd app; mkdir shop
app TIME_ZONE=UTC DATABASE_URL=postgres://db/shop LOG_LEVEL=info MODE=web > shop/app.yaml; release v1.0.0
app DATABASE_URL=postgres://db/shop LOG_LEVEL=info MODE=web TIME_ZONE=UTC > shop/app.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop
app TIME_ZONE=UTC DB_HOST=db.north.example.com 'DATABASE_URL=postgres://$(DB_HOST)/shop' LOG_LEVEL=info MODE=web > shop/app.yaml; save start
record $PKG update shop@v1.0.1 --fail-on-review || fault "the update stops"
line() { grep -n -m1 -F -- "$1" shop/app.yaml | cut -d: -f1; }
[ "$(line 'name: DB_HOST')" -lt "$(line '$(DB_HOST)')" ] || fault "clean, but the variable now comes after its use, which stays unexpanded"
exit 0
