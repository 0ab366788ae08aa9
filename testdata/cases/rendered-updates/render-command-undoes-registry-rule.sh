#!/bin/bash
# A user expects: `render` warns if it takes an image out of the mirror.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
deployment() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels: {app: %s}\n  template:\n    metadata:\n      labels: {app: %s}\n    spec:\n      containers:\n      - name: main\n        image: %b\n' $1 $1 $1 "$2"; }
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configMap:\n      %b\n' "$1" > app/deploy/Kptfile; }
mkdir -p c/templates repo; printf 'apiVersion: v2\nname: c\nversion: 1.0.0\n' > c/Chart.yaml
kptfile "tag: 1.0.0"; deployment web 'quay.io/acme/web:1.0.0 # kpt-set: quay.io/acme/web:${tag}' > app/deploy/web.yaml; release v1.0.0
deployment db db:1 > app/deploy/db.yaml; release v1.0.1
team; printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\ncustomize:\n  registries: {quay.io: mirror.example.com}\n' > pkgupdate.yaml; save rule
must get $U@v1.0.0 app; save get; trigger && must render app
grep -q 'image: quay.io' app/web.yaml && ! grep -qi warning ../out && fault "the image left the mirror without a warning"
! trigger || says rule-mismatch
