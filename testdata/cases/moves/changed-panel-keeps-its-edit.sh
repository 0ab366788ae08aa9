#!/bin/bash
# A user expects: my edits stay in their panels, and the update is clean, if upstream gives one panel a new title and another a
# new query. The same goes for numbered items that have no text.
. "$(dirname "$0")/../prelude.sh" || exit 2
panel() { printf '      {"id": %s, "title": "%s", "type": "graph", "unit": "short", "targets": [{"expr": "%s"}]}' "$@"; }
dashboard() { object v1 ConfigMap dashboard; printf 'data:\n  shop.json: |\n    {"panels": [\n'; while [ $# -gt 0 ]; do panel "$1" "$2" "$3"; shift 3; [ $# -gt 0 ] && echo , || echo; done; echo '    ]}'; }
volumes() { object example.org/v1 Broker main; printf 'spec:\n  volumes:\n  - {id: 0, size: %s, kind: claim}\n  - {id: 1, size: 20Gi, kind: claim}\n' $1; }
upstream; cd app; mkdir shop; dashboard 1 Requests 'sum(rate(shop_requests_total[5m]))' 2 'Queue length' 'max(shop_queue_length)' > shop/dashboard.yaml; volumes 10Gi > shop/broker.yaml; release v1.0.0
dashboard 1 Traffic 'sum(rate(shop_requests_total[5m]))' 2 'Queue length' 'max(broker_backlog_messages)' > shop/dashboard.yaml; volumes 15Gi > shop/broker.yaml; release v1.0.1
cd "$W"; team; must get "$U/app.git/shop@v1.0.0" shop; sed -i '/Queue length/s/"short"/"orders"/; /Requests/s/"short"/"reqps"/' shop/dashboard.yaml; sed -i '/id: 0/s/}/, class: fast}/' shop/broker.yaml; save ours
run update shop@v1.0.1 --fail-on-review || fault "the update stops"
grep Traffic shop/dashboard.yaml | grep -q reqps && grep backlog shop/dashboard.yaml | grep -q orders || fault "a panel's edit is misplaced"
grep 15Gi shop/broker.yaml | grep -q fast || fault "the volume's edit is misplaced"
exit 0
