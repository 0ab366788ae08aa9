#!/bin/bash
# What must hold: the team turned a ConfigMap into a Secret, or an Ingress into an HTTPRoute. Each release raises
# only the version label of the two originals. That needs no review.
. "$(dirname "$0")/../prelude.sh" || exit 2
labelled() { object $1 $2 feed; printf '  labels:\n    app.kubernetes.io/version: %s\n' $3; }
version() { { workload Deployment feed feed:$1; printf '        envFrom:\n        - configMapRef: {name: feed}\n'; } > feed/app.yaml
  { labelled v1 ConfigMap $1; printf 'data:\n  MODE: batch\n  SOURCE: feeds.example.com\n'; } > feed/config.yaml
  { labelled networking.k8s.io/v1 Ingress $1; printf 'spec:\n  defaultBackend:\n    service:\n      name: feed\n      port: {number: 80}\n'; } > feed/ingress.yaml; release v$1; }
upstream; cd app; mkdir feed; { object v1 Service feed; printf 'spec:\n  selector: {app: feed}\n  ports:\n  - port: 80\n'; } > feed/service.yaml; version 1.0.0; version 1.0.1; version 1.0.2
secret() { sed -i 's/kind: ConfigMap/kind: Secret/; s/^data:/stringData:/; s/configMapRef/secretRef/' feed/config.yaml feed/app.yaml; }
route() { rm feed/ingress.yaml; { object gateway.networking.k8s.io/v1 HTTPRoute feed; printf 'spec:\n  parentRefs: [{name: public}]\n  rules:\n  - backendRefs: [{name: feed, port: 80}]\n'; } > feed/route.yaml; }
for edit in secret route; do
  cd "$W"; rm -rf team; team; quietly get "$U/app.git/feed@v1.0.0" feed; $edit; save start
  for version in v1.0.1 v1.0.2; do record $PKG update feed@$version --fail-on-review || fault "$edit: $version stops for a version label"; save $version; done
  grep -q feed:1.0.2 feed/app.yaml || fault "the image was not updated"
done
exit 0
