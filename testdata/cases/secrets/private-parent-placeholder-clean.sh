#!/bin/bash
# A user expects: a new field that keeps upstream's placeholder, because the parent's setters are private, needs a review.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
map web 'host: example.com # kpt-set: ${host}' 'size: small # kpt-set: ${size}' > app/deploy/web.yaml; release v1.0.0
map job 'url: http://example.com # kpt-set: http://${host}' 'key: none # kpt-set: ${token}' > app/deploy/job.yaml; release v1.0.1
team; mkdir site
trigger && echo site/setters.yaml > .gitignore
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: site\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configPath: setters.yaml\n' > site/Kptfile
map setters 'host: acme.io' 'token: Xk29-vvQp71z' 'size: large' > site/setters.yaml
quietly get $U/app.git/deploy@v1.0.0 site/app; quietly render site
sed -i s/large/huge/ site/app/web.yaml  # so the parent no longer counts as rendered
save get
must update site/app@v1.0.1
has site/app/job.yaml http://acme.io  # Git has that value already
trigger || { has site/app/job.yaml Xk29-vvQp71z; exit 0; }
needs_review not-checked; says 'value for token is private'; has site/app/job.yaml 'key: none'
must render site; has site/app/job.yaml Xk29-vvQp71z
