#!/bin/bash
# A user expects: `resolve` does not stage a subpackage's file to which a render copied the parent's private password.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
map web 'level: info' > app/deploy/web.yaml; release v1.0.0
map web 'level: debug' 'args: run -k change-me # kpt-set: run -k ${db-password}' > app/deploy/web.yaml; release v1.0.1
team_with_driver; mkdir site; echo setters.yaml > .gitignore
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: site\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configPath: setters.yaml\n' > site/Kptfile
map setters 'db-password: Xk29-vvQp71z' > site/setters.yaml
quietly get $U/app.git/deploy@v1.0.0 site/app; trigger || rm site/app/Kptfile; save get
git switch -qc update
if trigger; then quietly update site/app@v1.0.1 --commit; else cp ../app/deploy/web.yaml site/app; save update; fi
git switch -q main; sed -i s/info/warn/ site/app/web.yaml; save mine
record git merge update && die "no conflict"
git checkout -q --theirs site/app/web.yaml
quietly render site
run resolve
! git grep -q --cached Xk29-vvQp71z || fault "the password is in Git's index"
