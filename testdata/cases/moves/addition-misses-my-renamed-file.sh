#!/bin/bash
# A user expects: a resource that upstream adds to a file is deployed, although the team renamed that file.
# Plain Git puts it into the renamed file.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
catalog; mkdir agent; workload DaemonSet agent > agent/install.yaml
printf 'resources:\n- install.yaml\n' > agent/kustomization.yaml; release v1.0.0
printf '      serviceAccountName: agent\n---\napiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: agent\n' >> agent/install.yaml; release v1.0.1
team; must get "$URL/agent@v1.0.0" agent; save get
trigger && { git mv agent/install.yaml agent/agent.yaml; sed -i s/install.yaml/agent.yaml/ agent/kustomization.yaml; }; save name
run update agent@v1.0.1 || fault "the update fails"
(cd agent; cat $(sed -n 's/^ *- //p' kustomization.yaml)) | grep -q '^kind: ServiceAccount' || fault "the new ServiceAccount is in no listed file"
exit 0
