#!/bin/bash
# A user expects: with failOnWarning, a rendered change of git-crypt setters merges with a README edit.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configPath: setters.yaml\n' > app/deploy/Kptfile
map setters 'host: example.com' > app/deploy/setters.yaml; map web 'host: example.com # kpt-set: ${host}' > app/deploy/web.yaml; echo one > app/deploy/README.md; release v1.0.0
team; git-crypt init >/dev/null 2>&1 || die git-crypt; echo 'setters.yaml filter=git-crypt diff=git-crypt' > .gitattributes
must get $U@v1.0.0 app; must git enable; export PKGUPDATE_FAIL_ON_WARNING=true;  save get
git switch -qc docs; echo two > app/README.md; save docs; git switch -q main
sed -i s/example.com/corp.net/ app/setters.yaml; must render app; save host
git merge --no-edit docs > "$W/out" 2>&1 && exit 0
must render app; git commit --no-edit > "$W/out" 2>&1 || fault "the hook refuses the merge, also after the advised render, although the other branch changed only README.md"
exit 0
