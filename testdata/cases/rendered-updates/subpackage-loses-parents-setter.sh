#!/bin/bash
# A user expects: advice that restores a parent's setter value after an update of its subpackage.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: %s\npipeline:\n  mutators:\n    - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n      configMap:\n        domain: %s\n' $1 $2; }
kptfile app example.com > app/deploy/Kptfile
map web 'domain: example.com # kpt-set: ${domain}' 'size: small' > app/deploy/web.yaml; release v1.0.0
sed -i s/small/large/ app/deploy/web.yaml; release v1.0.1
team; mkdir site; kptfile site acme.io > site/Kptfile
quietly get $U/app.git/deploy@v1.0.0 site/app
quietly render site; save get
has site/app/web.yaml 'domain: acme.io'
must update site/app@v1.0.1 --render
says 'pkgupdate render site/app/\.\.`'
grep -q "function's config" "$W/out" && fault "the value is in the config already"
quietly render site/app/..
has site/app/web.yaml 'domain: acme.io'
has site/app/web.yaml 'size: large'
