#!/bin/bash
# A user expects: without a terminal, `update --commit` does not put a value of a git-crypt file into a plain file of a commit.
# The setters file is encrypted, and upstream's new variable gets one of its values. Needs git-crypt.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need git-crypt; VALUE=ledger-7.vault.corp.example
catalog; mkdir books; { pipeline_start books; printf '  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configPath: setters.yaml\n'; } > books/Kptfile
{ function_config setters; echo '  db-host: db.example.com'; } > books/setters.yaml
workload_at Deployment books > books/app.yaml; release v1.0.0
{ workload_at Deployment books 1.0.1; trigger && printf '        env:\n        - name: DB_HOST\n          value: db.example.com # kpt-set: ${db-host}\n'; } > books/app.yaml; release v1.0.1
team; git_crypt books/setters.yaml; quietly get "$URL/books@v1.0.0" books
sed -i "s/db.example.com/$VALUE/" books/setters.yaml; save start; in_objects $VALUE && die "Git has the value"
record $PKG update books@v1.0.1 --commit; status=$?
in_history $VALUE && fault "exit $status, and a commit has the value in plain text"
in_objects $VALUE && fault "the value is staged in plain text"
git show HEAD:books/app.yaml | grep -q books:1.0.1 && exit 0
trigger || fault "a harmless update is not committed"
[ $status != 0 ] || fault "nothing is committed, but the exit code is 0"
exit 0
