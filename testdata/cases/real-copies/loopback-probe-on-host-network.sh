#!/bin/bash
# A user expects: a pod that already runs on the node's network gains nothing when its probe names
# the loopback address, so the update needs no review.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
agent() { workload DaemonSet agent; printf '        livenessProbe:\n          httpGet:\n            path: /live\n            port: 9100\n'; [ -z "$2" ] || echo "            host: $2"; echo "      hostNetwork: $1"; }
catalog; mkdir agent
agent true '' > agent/agent.yaml; release v1.0.0
agent true "$(trigger && echo 127.0.0.1)" | sed 's/1.0.0/1.0.1/' > agent/agent.yaml; release v1.0.1
new_team; quietly get "$URL/agent@v1.0.0" agent; save copy
record $PKG update agent@v1.0.1 --fail-on-review || fault "the update stops"
grep -q agent:1.0.1 agent/agent.yaml || fault "the release is missing"
exit 0
