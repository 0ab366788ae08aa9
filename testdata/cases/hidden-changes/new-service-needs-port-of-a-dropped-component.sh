#!/bin/bash
# A user expects: upstream adds a Service for a port that one of its components patches in.
# If I dropped that component, the update is not clean. If I kept it, the update is.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir -p shop/tls; cd shop
workload Deployment web > web.yaml
{ object apps/v1 Deployment web; printf 'spec:\n  template:\n    spec:\n      containers:\n      - name: main\n        ports:\n        - {name: https, containerPort: 9443}\n'; } > tls/ports.yaml
printf 'apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\npatches:\n- path: ports.yaml\n' > tls/kustomization.yaml
printf 'components:\n- tls\nnamespace: shop\nresources:\n- web.yaml\n' > kustomization.yaml; release v1.0.0
{ object v1 Service web; printf 'spec:\n  selector:\n    app: web\n  ports:\n  - port: 443\n    targetPort: https\n'; } > service.yaml
echo '- service.yaml' >> kustomization.yaml; release v1.0.1
cd "$W"; team; for copy in kept dropped; do quietly get "$U/app.git/shop@v1.0.0" $copy; done; save get
echo '# ours' >> kept/web.yaml
sed -i '/components:/d; /- tls/d' dropped/kustomization.yaml; save edit
run update kept@v1.0.1 --fail-on-review || fault "the update stops, although the component has the port"
run update dropped@v1.0.1 --fail-on-review
[ $? = 3 ] || fault "clean, and the Service targets a port that the pod does not have"
exit 0
