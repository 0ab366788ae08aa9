#!/bin/bash
# A user expects: a review if a setter's pattern takes an image out of the mirror.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
deployment() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels: {app: %s}\n  template:\n    metadata:\n      labels: {app: %s}\n    spec:\n      containers:\n      - name: main\n        image: %b\n' $1 $1 $1 "$2"; }
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configMap:\n      %b\n' "$1" > app/deploy/Kptfile; }

for v in 1.0.0 1.0.1; do kptfile "tag: $v"; deployment web "quay.io/acme/web:$v"' # kpt-set: quay.io/acme/web:${tag}' > app/deploy/web.yaml; release v$v; done
team; printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\ncustomize:\n  registries: {quay.io: mirror.example.com}\n' > pkgupdate.yaml; save rule
must get $U@v1.0.0 app; save get
must update app@v1.0.1 --commit $(trigger && echo --render)
grep -q 'image: quay.io' app/web.yaml && clean && fault "the image left the mirror, and the update is clean"
updated app v1.0.1; needs_review warning
