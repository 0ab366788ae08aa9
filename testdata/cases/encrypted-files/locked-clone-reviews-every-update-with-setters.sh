#!/bin/bash
# A user expects: an update that touches no field with a setter is clean in a locked clone.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configPath: setters.yaml\n' > app/deploy/Kptfile
map setters 'host: example.com' > app/deploy/setters.yaml; map web 'host: example.com # kpt-set: ${host}' > app/deploy/web.yaml; echo one > app/deploy/README.md; release v1.0.0
echo two > app/deploy/README.md; release v1.0.1
team; git-crypt init >/dev/null 2>&1 || die git-crypt; echo 'setters.yaml filter=git-crypt diff=git-crypt' > .gitattributes
must get $U@v1.0.0 app; save get
git clone -q . ../locked && cd ../locked || die clone
run update app@v1.0.1 --commit
clean || fault "a review about new fields, although only README.md changed"
exit 0
