#!/bin/bash
# A user expects: if upstream changes the pattern or default of a field that a parent's private setters filled, the value is not reset.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
map web 'level: info' 'host: example.com # kpt-set: ${host}' 'url: http://example.com/a # kpt-set: http://${host}/a' 'img: reg.example/web:1.0 # kpt-set: ${reg}/web:1.0' 'old: proj-env # kpt-set: ${project}-${env}'  'two: proj-env-a # kpt-set: ${project}-${env}-a' 'gone: example.com # kpt-set: ${host}' > app/deploy/web.yaml
map proj-db 'a: b' | sed 's/name: proj-db/& # kpt-set: ${project}-db/' > app/deploy/db.yaml
release v1.0.0
map web 'level: info' 'host: example.org # kpt-set: ${host}' 'url: http://example.org/b # kpt-set: http://${host}/b' 'img: reg.example/web:1.1 # kpt-set: ${reg}/web:1.1' 'new: proj-env # kpt-set: ${project}-${env}' 'two: env-proj-b # kpt-set: ${env}-${project}-b' > app/deploy/web.yaml
map proj-db 'a: c' | sed 's/name: proj-db/& # kpt-set: ${project}-db/' > app/deploy/db.yaml
release v1.0.1
team; mkdir site
trigger && echo site/setters.yaml > .gitignore
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: site\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configPath: setters.yaml\n' > site/Kptfile
map setters 'host: acme.io' 'reg: eu.acme.io' 'project: acme-shop' 'env: prod-eu' > site/setters.yaml
quietly get $U/app.git/deploy@v1.0.0 site/app; quietly render site; save get
run update site/app@v1.0.1 --commit
committed site/app/web.yaml 'host: acme.io'; committed site/app/web.yaml 'url: http://acme.io/b'
