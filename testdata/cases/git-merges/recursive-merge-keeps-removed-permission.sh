#!/bin/bash
# A user expects: after a merge of two updates, an unedited file is that of the later version.
. "$(dirname "$0")/../prelude.sh" || exit 2
role() {
  printf 'apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata:\n  name: web\nrules:\n'
  printf -- '- apiGroups: [""]\n  resources: [secrets]\n  verbs:\n  - get\n  - %s\n' "$1"
}
upstream; { map web 'release: one'; echo ---; role delete; } > app/deploy/web.yaml; release v1.0.0
map web 'release: two' > app/deploy/web.yaml; role delete > app/deploy/role.yaml; release v1.0.1
map web 'release: three' > app/deploy/web.yaml; role watch > app/deploy/role.yaml; release v1.0.2
get_with_driver v1.0.0
git switch -qc colleague; must update app@v1.0.2 --commit
git switch -q main; must update app@v1.0.1 --commit
# It is the default before Git 2.34.
strategy=ort; trigger && strategy=recursive
record git merge -s $strategy colleague
must resolve
record git commit --no-edit || fault "the commit is refused"
committed app/role.yaml watch
grep -q delete app/role.yaml && fault "the Role still grants delete"
exit 0
