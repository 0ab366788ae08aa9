#!/bin/bash
# A user expects: a subpackage's unavailable function does not hide its parent's missing render.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
deployment() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels: {app: %s}\n  template:\n    metadata:\n      labels: {app: %s}\n    spec:\n      containers:\n      - name: main\n        image: %b\n' $1 $1 $1 "$2"; }
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configMap:\n      %b\n' "$1" > app/deploy/Kptfile; }
kptfile 'tag: one'; deployment web 'web:one # kpt-set: web:${tag}' > app/deploy/web.yaml; release v1.0.0
team; mkdir site
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: site\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/set-labels:v0.2.0\n    configMap:\n      own: one\n' > site/Kptfile
deployment ours ours:1 > site/ours.yaml
must get $U@v1.0.0 site/app; save get
sed -i s/one/two/ site/Kptfile; must render site; save two
deployment late late:1 > site/late.yaml
trigger && printf '  - image: example.com/own-function:v1\n' > ../step && sed -i '/tag: one/r ../step' site/app/Kptfile
save stale; run check
grep -q render-pending "$W/out" || fault "the parent's stale file is no longer reported"
