#!/bin/bash
# A user expects: upstream keeps a workload's ports in a patch, and adds a Service for one of them.
# That stops the update only if my build lacks the port.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir shop; cd shop
workload Deployment web > web.yaml
{ object apps/v1 Deployment web; printf 'spec:\n  template:\n    spec:\n      containers:\n      - name: main\n        ports:\n        - containerPort: 9443\n'; } > ports.yaml
printf 'patches:\n- path: ports.yaml\nresources:\n- web.yaml\n' > kustomization.yaml; release v1.0.0
{ object v1 Service web; printf 'spec:\n  selector:\n    app: web\n  ports:\n  - port: 443\n    targetPort: 9443\n'; } > service.yaml
echo '- service.yaml' >> kustomization.yaml; release v1.0.1
cd "$W"; team; for copy in kept moved unlisted; do quietly get "$U/app.git/shop@v1.0.0" $copy; done; save get
echo '# ours' >> kept/web.yaml
sed -i 's/9443/10260/' moved/ports.yaml
sed -i '/patches:/d; /ports.yaml/d' unlisted/kustomization.yaml; echo 'namespace: shop' >> unlisted/kustomization.yaml; save edit
run update kept@v1.0.1 --fail-on-review || fault "the update stops, although the patch has the port"
for copy in moved unlisted; do
    run update $copy@v1.0.1 --fail-on-review
    [ $? = 3 ] || fault "$copy: clean, and the Service targets a port that the pod does not have"
done
exit 0
