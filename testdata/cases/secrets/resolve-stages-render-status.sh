#!/bin/bash
# A user expects: if they resolve a conflict by hand and render with kpt before `resolve`,
# the password in the Kptfile's renderStatus is not staged.
. "$(dirname "$0")/../prelude.sh" || exit 2
need git-crypt
upstream
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\ninfo:\n  description: one\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configPath: setters.yaml\n' > app/deploy/Kptfile
map setters 'password: changeme' > app/deploy/setters.yaml
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  password: changeme # kpt-set: ${password}\n' > app/deploy/secret.yaml
map web 'a: one' > app/deploy/web.yaml; release v1.0.0
sed -i s/one/two/ app/deploy/web.yaml app/deploy/Kptfile; release v1.0.1
team_with_driver; git-crypt init > /dev/null 2>&1 || die git-crypt
echo 'se*.yaml filter=git-crypt diff=git-crypt' > .gitattributes
get_app v1.0.0
sed -i s/changeme/Xk29-vvQp71z/ app/setters.yaml; quietly render app; save render
git switch -qc update; quietly update app@v1.0.1 --commit
git switch -q main; sed -i s/one/mine/ app/web.yaml
sed -i s/one/mine/ app/Kptfile
save mine
record git merge update && die "no conflict"
git checkout -q --theirs $(git diff --name-only --diff-filter=U)
trigger && cat >> app/Kptfile <<'END'  # as later `kpt fn render` writes it
status:
  renderStatus:
    mutationSteps:
      - image: gcr.io/kpt-fn/apply-setters:v0.2.0
        exitCode: 0
        results:
          - message: set field value to "Xk29-vvQp71z"
END
run resolve
! git grep -q --cached Xk29-vvQp71z || fault "the password is in Git's index"
refused secret-in-commit
sed -i '/^status:/,$d' app/Kptfile
must resolve; staged app/Kptfile two
