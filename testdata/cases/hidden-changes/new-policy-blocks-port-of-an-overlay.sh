#!/bin/bash
# A user expects: upstream's new NetworkPolicy and Service are also judged against the ports that an overlay's patches give a pod.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
service() { object v1 Service "$1"; printf 'spec:\n  selector: {app: web}\n  ports:\n  - {port: 80, targetPort: %s}\n' "$2"; }
upstream; cd app/deploy; echo 'resources: [web.yaml]' > kustomization.yaml
{ workload Deployment web; echo '        ports: [{containerPort: 8080}]'; } > web.yaml; release v1.0.0
{ object networking.k8s.io/v1 NetworkPolicy web; echo 'spec: {podSelector: {}, ingress: [{ports: [{port: 8080}]}]}'; } > policy.yaml
service web 8080 > service.yaml; echo 'resources: [web.yaml, policy.yaml, service.yaml]' > kustomization.yaml; release v1.0.1
cd "$W"; get v1.0.0; mkdir prod; service own 9090 > prod/own.yaml
cat > prod/kustomization.yaml <<'END'
namePrefix: prod-
resources: [../app, own.yaml]
patches:
- target: {kind: Deployment}
  patch: '[{"op": "replace", "path": "/spec/template/spec/containers/0/ports/0/containerPort", "value": 9090}]'
END
save prod; must update app@v1.0.1 --dry-run --format json
says 'now closes port 9090 of Deployment prod-web'; says 'needs port 8080, which'
exit 0
