#!/bin/bash
# A user expects: a registry that only an encrypted manifest names is not committed in plain text without a review.
# Here `update --remember --commit` copies it into the policy file.
. "$(dirname "$0")/../prelude.sh" || exit 2
# A stand-in for git-crypt: Git stores a header and a scrambled text.
encrypt() {
  git config filter.vault.clean "printf '\\000GITCRYPT\\000'; tr a-zA-Z0-9 n-za-mN-ZA-M5-90-4"; git config filter.vault.smudge 'tail -c +11 | tr a-zA-Z0-9 n-za-mN-ZA-M5-90-4'
  for file; do echo "$file filter=vault" >> .gitattributes; done
}
workload() { printf -- '---\napiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels: {app: %s}\n  template:\n    metadata:\n      labels: {app: %s}\n    spec:\n      containers:\n        - name: main\n          image: %s\n' "$1" "$1" "$1" "$2"; }
in_git() { git cat-file --batch-all-objects --batch | grep -aq "$1"; }
upstream; cd app; mkdir web
for v in 1.0.0 1.0.1; do { workload web quay.example.com/acme/web:$v; workload jobs quay.example.com/acme/jobs:$v; } > web/app.yaml; release v$v; done
cd "$W"; team; encrypt web/app.yaml; quietly get $U/app.git/web@v1.0.0 web
perl -pi -e 's/quay.example.com/harbor.wrenfield.example/' web/app.yaml; save fetch; ! in_git wrenfield || die filter
trigger && option=--remember || option=
run update web@v1.0.1 --commit --fail-on-review $option
! in_git wrenfield || fault "the private registry is in Git in plain text, and the update needed no review"
grep -q 'web:1.0.1' web/app.yaml || grep -qE 'private-value|plain-text-secret|secret-in-commit' "$W/out" || fault "nothing was updated"
exit 0
