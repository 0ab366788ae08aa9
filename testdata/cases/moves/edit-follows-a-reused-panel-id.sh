#!/bin/bash
# A user expects: my edit of a panel that upstream removes does not reach a different panel with the same id in a clean update.
# CONTROL=1 leaves out the trigger: the new panel has a new id.
. "$(dirname "$0")/../prelude.sh" || exit 2
panel() { printf '      {"id": %s, "title": "%s", "type": "graph", "unit": "short", "targets": [{"expr": "%s"}]}' "$@"; }
dashboard() { object v1 ConfigMap dashboard; printf 'data:\n  shop.json: |\n    {"panels": [\n'; while [ $# -gt 0 ]; do panel "$1" "$2" "$3"; shift 3; [ $# -gt 0 ] && echo , || echo; done; echo '    ]}'; }
upstream; cd app; mkdir shop; dashboard 1 Requests 'sum(rate(shop_requests_total[5m]))' 2 'Queue length' 'max(shop_queue_length)' > shop/dashboard.yaml; release v1.0.0
id=3; trigger && id=2; dashboard 1 Requests 'sum(rate(shop_requests_total[5m]))' $id 'Free disk' 'min(node_disk_free_bytes)' > shop/dashboard.yaml; release v1.0.1
cd "$W"; team; must get "$U/app.git/shop@v1.0.0" shop; sed -i '/Queue length/s/"short"/"orders"/' shop/dashboard.yaml; save ours
run update shop@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && exit 0
[ $status = 0 ] || fault "the update fails"
fault "clean, but the edit is lost or in the wrong panel: $(grep orders shop/dashboard.yaml)"
