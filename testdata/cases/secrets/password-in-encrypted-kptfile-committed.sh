#!/bin/bash
# A user expects: a setter's password in a Kptfile that git-crypt encrypts stays out of plain files.
. "$(dirname "$0")/../prelude.sh" || exit 2
need git-crypt
upstream
cat > app/deploy/Kptfile <<'END'
apiVersion: kpt.dev/v1
kind: Kptfile
metadata:
  name: app
pipeline:
  mutators:
  - image: gcr.io/kpt-fn/apply-setters:v0.2.0
    configMap:
      db-password: change-me
END
map web 'level: info' > app/deploy/web.yaml
release v1.0.0
map web 'level: debug' > app/deploy/web.yaml
trigger && map job 'pepper: change-me # kpt-set: ${db-password}' > app/deploy/job.yaml
release v1.0.1

team
git-crypt init > /dev/null 2>&1 || die git-crypt
echo 'app/Kptfile filter=git-crypt diff=git-crypt' > .gitattributes
get_app v1.0.0
sed -i 's/change-me/Zq8-horse-Lk29x/' app/Kptfile
save "Set the password"
run update app@v1.0.1 --render --commit
git cat-file --batch-all-objects --batch | grep -aq Zq8-horse && fault "Git has the password"
refused secret-in-commit
trigger || { clean && committed app/web.yaml debug; } || fault "a needless stop"
