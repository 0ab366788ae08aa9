#!/bin/bash
# A user expects: a release that exposes the database needs a review, and the report names that Service, even though
# the same release removes the web server's LoadBalancer.
. "$(dirname "$0")/../prelude.sh" || exit 2
workload() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\n  labels:\n    app: %s\nspec:\n  replicas: 1\n  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n    spec:\n      containers:\n' "$1" "$1" "$1" "$1"; }
container() { printf '      - name: %s\n        image: example.org/%s\n' "$1" "$2"; }
review() { grep -q '"status": *"review"' "$W/out"; }
service() { printf 'apiVersion: v1\nkind: Service\nmetadata:\n  name: %s\nspec:\n  type: LoadBalancer\n  selector:\n    app: %s\n  ports:\n  - port: %s\n' "$1" "$1" "$2"; }
upstream; for name in web ledger; do { workload $name; container $name $name:1.0.0; } > app/deploy/$name.yaml; done
service web 443 > app/deploy/front.yaml; release v1.0.0
rm app/deploy/front.yaml; service ledger 5432 > app/deploy/back.yaml; release v1.0.1
get v1.0.0
run update app@v1.0.1 --dry-run --format json || fault "the preview fails"
review || fault "the database is exposed without a review"
grep -q '"name": *"new-privileges"' "$W/out" || fault "the exposed database is no new privilege"
run update app@v1.0.1 || fault "the update fails"
grep -q ledger "$W/out" || fault "the database is not named"
exit 0
