#!/bin/bash
# A user expects: a new NetworkPolicy stops no update because of my sidecar's health port. No Service exposes it,
# and a policy never blocks the probes of the pod's own node.
. "$(dirname "$0")/../prelude.sh" || exit 2
port() { printf '        - name: %s\n          containerPort: %s\n' $1 $2; }
service() { object v1 Service $1; printf 'spec:\n  selector:\n    app: %s\n  ports:\n  - port: 80\n    targetPort: 8080\n' $1; }
policy() { object networking.k8s.io/v1 NetworkPolicy $1; printf 'spec:\n  podSelector:\n    matchLabels:\n      app: %s\n  policyTypes: [Ingress]\n  ingress:\n  - ports:\n    - port: 8080\n' $1; }
upstream; cd app; mkdir shop; { workload Deployment web; printf '        ports:\n'; port http 8080; } > shop/web.yaml; service web > shop/service.yaml; release v1.0.0
policy web > shop/policy.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop
{ printf '      - name: shipper\n        image: example.org/shipper:2.0.0\n        livenessProbe:\n          httpGet:\n            port: health\n        ports:\n'; port health 2020; } >> shop/web.yaml; save ours
run update shop@v1.0.1 --fail-on-review || fault "the update stops"
[ -f shop/policy.yaml ] && grep -q 2020 shop/web.yaml || fault "the files are wrong"
exit 0
