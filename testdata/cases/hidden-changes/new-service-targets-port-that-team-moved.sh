#!/bin/bash
# A user expects: an update is not clean if it adds a reference to a port that the team moved to another number,
# as the manual's `dangling-reference` says. Upstream's new Service targets the old number.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
port() { printf '        - name: %s\n          containerPort: %s\n' $1 $2; }
service() { printf 'apiVersion: v1\nkind: Service\nmetadata:\n  name: %s\nspec:\n  selector:\n    app: %s\n  ports:\n' $1 $1; }
exposed() { printf '  - name: %s\n    port: %s\n    targetPort: %s\n' $1 $2 $1; }
policy() { printf 'apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata:\n  name: %s\nspec:\n  podSelector:\n    matchLabels:\n      app: %s\n  policyTypes: [Ingress]\n  ingress:\n' $1 $1; }

upstream; cd app; mkdir shop; cd shop
{ workload Deployment web; printf '        ports:\n'; port https 9443; } > web.yaml; release v1.0.0
{ service web; printf '  - port: 443\n    targetPort: %s\n' "$(trigger && echo 9443 || echo https)"; } > service.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
sed -i 's/9443/10260/' shop/web.yaml; save edit
run update shop@v1.0.1 --fail-on-review; status=$?
trigger && [ $status = 3 ] && exit 0
[ $status = 0 ] || fault "the update fails"
grep -q 10260 shop/web.yaml || fault "the team's port is lost"
grep -q 9443 shop/service.yaml && fault "clean, and the Service targets a port that the pod does not have"
exit 0
