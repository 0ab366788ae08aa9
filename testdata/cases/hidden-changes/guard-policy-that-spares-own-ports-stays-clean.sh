#!/bin/bash
# A user expects: a new NetworkPolicy stops no update if it closes only a port that upstream itself closes.
# The team's own policy already admits the team's port, and policies add up.
. "$(dirname "$0")/../prelude.sh" || exit 2
port() { printf '        - name: %s\n          containerPort: %s\n' $1 $2; }
service() { printf 'apiVersion: v1\nkind: Service\nmetadata:\n  name: %s\nspec:\n  selector:\n    app: %s\n  ports:\n' $1 $1; }
exposed() { printf '  - name: %s\n    port: %s\n    targetPort: %s\n' $1 $2 $1; }
policy() { printf 'apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata:\n  name: %s\nspec:\n  podSelector:\n    matchLabels:\n      app: %s\n  policyTypes: [Ingress]\n  ingress:\n' $1 $1; }

upstream; cd app; mkdir shop; cd shop
{ workload Deployment web; printf '        ports:\n'; port http 8080; port debug 6060; } > web.yaml
{ service web; exposed http 80; exposed debug 6060; } > service.yaml; release v1.0.0
{ policy web; printf '  - ports:\n    - port: 8080\n'; } > policy.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
port metrics 9121 >> shop/web.yaml; exposed metrics 9121 >> shop/service.yaml
{ policy web | sed 's/name: web/name: scrape/'; printf '  - ports:\n    - port: metrics\n'; } > shop/scrape.yaml; save edit
run update shop@v1.0.1 --fail-on-review || fault "the update stops"
exit 0
