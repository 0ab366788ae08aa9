#!/bin/bash
# A user expects: if upstream corrects a panel's query and adds a copy with the same id and title for another program, my edit
# does not reach the copy in a clean update.
. "$(dirname "$0")/../prelude.sh" || exit 2
panel() { printf '      {"id": %s, "title": "%s", "type": "graph", "unit": "short", "targets": [{"expr": "%s"}]}' "$@"; }
dashboard() { object v1 ConfigMap dashboard; printf 'data:\n  shop.json: |\n    {"panels": [\n'; while [ $# -gt 0 ]; do panel "$1" "$2" "$3"; shift 3; [ $# -gt 0 ] && echo , || echo; done; echo '    ]}'; }
memory() { echo "heap_bytes{job='$1'}"; }
upstream; cd app; mkdir shop; dashboard 1 Memory "$(memory shop-metrics)" 2 Threads "threads{job='shop-server-metrics'}" > shop/dashboard.yaml; release v1.0.0
dashboard 1 Memory "$(memory shop-server-metrics)" 2 Threads "threads{job='shop-server-metrics'}" 1 Memory "$(memory shop-mailer-metrics)" > shop/dashboard.yaml; release v1.0.1
cd "$W"; team; must get "$U/app.git/shop@v1.0.0" shop; sed -i '/Memory/s/"short"/"bytes"/' shop/dashboard.yaml; save ours
run update shop@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && exit 0
[ $status = 0 ] || fault "the update fails"
grep shop-server shop/dashboard.yaml | grep -q '"bytes"' || fault "clean, but the edit is in the copy"
exit 0
