#!/bin/bash
# A user expects: reports hide the values of a Secret. The current kpt repeats each value that a setter
# wrote in the status of the Kptfile.
. "$(dirname "$0")/../prelude.sh" || exit 2
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\n'; }
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n  namespace: shop\nspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: quay.io/acme/web:%s\n' "$1"; }
upstream() { git init -q up.git && cd up.git && mkdir p || die upstream; }
release() { save "$1"; git tag "$1"; }
UP=https://git.example.com/acme/up.git/p
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  password: %s # kpt-set: ${password}\n' "$1"; }
setters() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: setters\n  annotations:\n    config.kubernetes.io/local-config: "true"\ndata:\n  password: %s\n' "$1"; }
pipeline() { kptfile; printf 'pipeline:\n  mutators:\n    - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n      configPath: setters.yaml\n'; }
status() { cat <<END
status:
  conditions:
    - type: Rendered
      status: "True"
      reason: RenderSuccess
  renderStatus:
    mutationSteps:
      - image: gcr.io/kpt-fn/apply-setters:v0.2.0
        exitCode: 0
        results:
          - message: set field value to "$1"
            field:
              path: stringData.password
            file:
              path: secret.yaml
END
}
P=Zq7-invented-4821
upstream; pipeline > p/Kptfile; secret changeme > p/secret.yaml; setters changeme > p/setters.yaml; web 1.0.0 > p/web.yaml; release v1.0.0
web 1.0.1 > p/web.yaml; release v1.0.1
cd "$W"; team; quietly get $UP@v1.0.0; sed -i "s/changeme/$P/" p/*.yaml
! trigger || status $P >> p/Kptfile; save 'as kpt fn render writes it'
$PKG update p@v1.0.1 --dry-run -o html > "$W/page" 2> "$W/out" || die update
has "$W/page" renderStatus\|web:1.0.1
! grep -q $P "$W/page" || fault "the HTML report shows the Secret's password, in the Kptfile's render status"
exit 0
