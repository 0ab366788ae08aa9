#!/bin/bash
# A user expects: without a terminal, `update --commit` commits a value of a git-crypt file if its new file is encrypted too,
# if the package already has it in plain text, or if the policy waives `private-value`. Needs git-crypt.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need git-crypt; VALUE=ledger-7.vault.corp.example
catalog; mkdir books; { pipeline_start books; printf '  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configPath: setters.yaml\n'; } > books/Kptfile
{ function_config setters; echo '  db-host: db.example.com'; } > books/setters.yaml
workload_at Deployment books > books/app.yaml; release v1.0.0
{ workload_at Deployment books 1.0.1; printf '        env:\n        - name: DB_HOST\n          value: db.example.com # kpt-set: ${db-host}\n'; } > books/app.yaml; release v1.0.1
try() { cd "$W"; rm -rf team; team; git_crypt books/setters.yaml "${@:2}"; quietly get "$URL/books@v1.0.0" books; sed -i "s/db.example.com/$VALUE/" books/setters.yaml
  [ $1 != public ] || { object v1 ConfigMap link; printf 'data:\n  host: %s\n' $VALUE; } > books/link.yaml
  [ $1 != waived ] || { policy; printf 'warnings:\n- {check: private-value, then: ignore}\n'; } > pkgupdate.policy
  save start; record $PKG update books@v1.0.1 --commit || fault "$1: the update exits $?"
  git show HEAD:books/Kptfile | grep -q v1.0.1 && grep -q $VALUE books/app.yaml || fault "$1: the update is not committed"; }
try encrypted books/app.yaml; in_objects $VALUE && fault "Git has the value in plain text"
try public; try waived
exit 0
