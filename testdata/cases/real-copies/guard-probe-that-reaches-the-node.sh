#!/bin/bash
# A user expects: a review if a pod outside the node's network gets a probe of the node's loopback address.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
agent() { workload DaemonSet agent; printf '        livenessProbe:\n          httpGet:\n            path: /live\n            port: 9100\n'; [ -z "$2" ] || echo "            host: $2"; echo "      hostNetwork: $1"; }
catalog; mkdir agent
agent false '' > agent/agent.yaml; release v1.0.0; agent false 127.0.0.1 > agent/agent.yaml; release v1.0.1
new_team; quietly get "$URL/agent@v1.0.0" agent; save copy
record $PKG update agent@v1.0.1 --fail-on-review; [ $? = 3 ] || fault "the probe passes"
exit 0
