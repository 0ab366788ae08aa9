#!/bin/bash
# A user expects: an update in a locked clone is not clean if it could not read the setters.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  selector:\n    matchLabels: {app: web}\n  template:\n    metadata:\n      labels: {app: web}\n    spec:\n      containers:\n      - name: web\n        image: example.com/web:%s\n        envFrom:\n        - secretRef: {name: db}\n' "$1"; }
cd app/deploy; printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configPath: setters.yaml\n' > Kptfile
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: setters\n  annotations:\n    config.kubernetes.io/local-config: "true"\ndata:\n  host: example.com\n' > setters.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  host: example.com # kpt-set: ${host}\n' > config.yaml; cd "$W"; release v1.0.0
echo '  url: https://example.com/api # kpt-set: https://${host}/api' >> app/deploy/config.yaml; release v1.0.1
team; git-crypt init >/dev/null 2>&1 || die git-crypt; echo 'setters.yaml filter=git-crypt diff=git-crypt' > .gitattributes
must get $U@v1.0.0 web; sed -i s/example.com/corp.net/ web/setters.yaml; must render web; save get
git clone -q . ../locked && cd ../locked || die clone
run update web@v1.0.1 --commit
clean && grep -q 'url: https://example.com' web/config.yaml && fault "clean, but the new field has upstream's placeholder instead of the team's host"
update_committed web v1.0.1; needs_review not-applied
