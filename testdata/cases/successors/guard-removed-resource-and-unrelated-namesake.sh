#!/bin/bash
# A user expects: no review if upstream drops an Ingress that the team had removed too, and adds a PodDisruptionBudget that has the same name.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir web; workload Deployment web > web/app.yaml
{ object networking.k8s.io/v1 Ingress web; printf 'spec:\n  defaultBackend:\n    service:\n      name: web\n      port: {number: 80}\n'; } > web/ingress.yaml; release v1.0.0
rm web/ingress.yaml; { object policy/v1 PodDisruptionBudget web; printf 'spec:\n  maxUnavailable: 1\n  selector:\n    matchLabels: {app: web}\n'; } > web/budget.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/web@v1.0.0" web; rm web/ingress.yaml; save start
record $PKG update web@v1.0.1 --fail-on-review || fault "the update stops"
[ -f web/budget.yaml ] || fault "the new resource is missing"
exit 0
