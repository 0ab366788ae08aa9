#!/bin/bash
# A user expects: I removed upstream's optional `login` workload long ago, and left its Service, which selects nothing.
# That stops no later update, even one that gives a different workload a new Service.
. "$(dirname "$0")/../prelude.sh" || exit 2
port() { printf '        - name: %s\n          containerPort: %s\n' $1 $2; }
service() { object v1 Service $1; printf 'spec:\n  selector:\n    app: %s\n  ports:\n  - port: 80\n    targetPort: 8080\n' $1; }
upstream; cd app; mkdir shop; for name in web login; do { workload Deployment $name; printf '        ports:\n'; port http 8080; } > shop/$name.yaml; done
service login > shop/login-service.yaml; release v1.0.0
sed -i s/:1.0.0/:1.0.1/ shop/web.yaml; service web > shop/web-service.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; rm shop/login.yaml; save ours
run update shop@v1.0.1 --fail-on-review || fault "the update stops"
[ -f shop/web-service.yaml ] && [ ! -e shop/login.yaml ] || fault "the files are wrong"
exit 0
