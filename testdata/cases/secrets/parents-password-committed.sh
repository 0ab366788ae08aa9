#!/bin/bash
# A user expects: a password in a parent's private setters stays out of Git when only the subpackage is updated,
# and a field that keeps upstream's placeholder needs a review, also in a clone that cannot read them.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
map web 'level: info' 'host: example.com # kpt-set: ${host}' > app/deploy/web.yaml; release v1.0.0
map job 'args: run -k change-me # kpt-set: run -k ${db-password}' > app/deploy/job.yaml
release v1.0.1
team; mkdir site
need git-crypt; git-crypt init > /dev/null 2>&1 || die git-crypt
echo 'site/setters.yaml filter=git-crypt diff=git-crypt' > .gitattributes
cat > site/Kptfile <<'END'
apiVersion: kpt.dev/v1
kind: Kptfile
metadata:
  name: site
pipeline:
  mutators:
  - image: gcr.io/kpt-fn/apply-setters:v0.2.0
    configPath: setters.yaml
END
map setters 'host: acme.io' 'db-password: Xk29-vvQp71z' > site/setters.yaml
quietly get $U/app.git/deploy@v1.0.0 site/app; quietly render site; save get
git clone -q . ../locked
run update site/app@v1.0.1 --commit
! git cat-file --batch-all-objects --batch | grep -aq Xk29-vvQp71z || fault "Git has the password"
says render-pending
must render site; has site/app/job.yaml Xk29-vvQp71z; says 'job.yaml has a value from setters.yaml'

cd ../locked
run update site/app@v1.0.1 --dry-run
says 'site/setters.yaml is still encrypted'; says 'Verdict: review'
rm site/setters.yaml
run update site/app@v1.0.1 --dry-run
says 'this clone lacks site/setters.yaml'; says 'Verdict: review'
