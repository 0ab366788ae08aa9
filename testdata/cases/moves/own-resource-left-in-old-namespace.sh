#!/bin/bash
# A user expects: if upstream moves its workload to another namespace, the ConfigMap that the team
# added for it is still found, or the update stops for a review. Otherwise the pods cannot start.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
agent() { workload DaemonSet agent | sed "s/^  name: agent/&\n  namespace: $1/; s/1.0.0/$2/" > app/agent.yaml; }
catalog; mkdir app; agent kube-system 1.0.0; release v1.0.0
space=kube-system; trigger && space=agent-system
agent $space 1.0.1; release v1.0.1
team; must get "$URL/app@v1.0.0" app; save get
printf '        envFrom:\n        - configMapRef:\n            name: site\n' >> app/agent.yaml
map site 'UPLINK: eth1' | sed 's/^  name: site/&\n  namespace: kube-system/' > app/site.yaml; save site
update app@v1.0.1
needs_review warning
trigger && says dangling-reference
exit 0
