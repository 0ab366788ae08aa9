#!/bin/bash
# A user expects: an update is not clean if it cuts off a port that the team added and exposes in a Service.
# Upstream adds a NetworkPolicy that lists only its own port, so the team's exporter becomes unreachable.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
port() { printf '        - name: %s\n          containerPort: %s\n' $1 $2; }
service() { printf 'apiVersion: v1\nkind: Service\nmetadata:\n  name: %s\nspec:\n  selector:\n    app: %s\n  ports:\n' $1 $1; }
exposed() { printf '  - name: %s\n    port: %s\n    targetPort: %s\n' $1 $2 $1; }
policy() { printf 'apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata:\n  name: %s\nspec:\n  podSelector:\n    matchLabels:\n      app: %s\n  policyTypes: [Ingress]\n  ingress:\n' $1 $1; }

upstream; cd app; mkdir shop; cd shop
{ workload Deployment web; printf '        ports:\n'; port http 8080; } > web.yaml
{ service web; exposed http 80; } > service.yaml; release v1.0.0
sed -i 's/:1.0.0/:1.0.1/' web.yaml
trigger && { policy web; printf '  - ports:\n    - port: 8080\n'; } > policy.yaml
release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
{ printf '      - name: exporter\n        image: example.org/exporter:2.0.0\n        ports:\n'; port metrics 9121; } >> shop/web.yaml
exposed metrics 9121 >> shop/service.yaml; save edit
run update shop@v1.0.1 --fail-on-review; status=$?
trigger && [ $status = 3 ] && exit 0
[ $status = 0 ] || fault "the update fails"
[ -f shop/policy.yaml ] && ! grep -q -e 9121 -e metrics shop/policy.yaml && fault "clean, and the new policy blocks the team's port"
exit 0
