#!/bin/bash
# A user expects: an edit follows a file that upstream renamed, also if that release spells out the
# namespace that the kustomization sets anyway. Plain Git merges this cleanly.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
catalog; mkdir agent; workload DaemonSet agent > agent/node.yaml
printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: agent\n' > agent/account.yaml
printf 'namespace: tools\nresources:\n- account.yaml\n- node.yaml\n' > agent/kustomization.yaml; release v1.0.0
file=node.yaml; trigger && file=daemonset.yaml
rm agent/node.yaml; workload DaemonSet agent | sed 's/^  name: agent/&\n  namespace: tools/; s/1.0.0/1.0.1/' > agent/$file
sed -i s/node.yaml/$file/ agent/kustomization.yaml; release v1.0.1
team; must get "$URL/agent@v1.0.0" agent; save get
sed -i 's/^      containers:/      priorityClassName: nodes\n&/' agent/node.yaml; save priority
run update agent@v1.0.1 || fault "the update fails"
[ "$(cat agent/*.yaml | grep -c '^kind: DaemonSet')" = 1 ] || fault "the workload is there twice, so the package does not build"
grep -q priorityClassName agent/$file || fault "the edit did not follow"
exit 0
