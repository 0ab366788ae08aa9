#!/bin/bash
# A user expects: one advice when Git cannot merge an encrypted file.
# The driver says not to run `git add`, and its wrapper then advises just that, which drops the other branch's change.
. "$(dirname "$0")/../prelude.sh" || exit 2
# A stand-in for git-crypt: Git stores a header and a scrambled text.
encrypt() {
  git config filter.vault.clean "printf '\\000GITCRYPT\\000'; tr a-zA-Z0-9 n-za-mN-ZA-M5-90-4"; git config filter.vault.smudge 'tail -c +11 | tr a-zA-Z0-9 n-za-mN-ZA-M5-90-4'
  for file; do echo "$file filter=vault" >> .gitattributes; done
}
upstream; cd app; mkdir web; map web 'first: a' 'second: b' > web/config.yaml; release v1.0.0
cd "$W"; team; trigger && encrypt web/config.yaml; quietly get $U/app.git/web@v1.0.0 web; quietly git enable; save fetch
git checkout -qb side; perl -pi -e 's/first: a/first: side/' web/config.yaml; save side
git checkout -q main; perl -pi -e 's/second: b/second: main/' web/config.yaml; save main
record git merge --no-edit side
grep -q 'first: side' web/config.yaml && grep -q 'second: main' web/config.yaml && exit 0
! grep -q 'then run: git add' "$W/out" || fault "the merge advises git add for a file that lacks the other branch's change"
grep -q 'resolve' "$W/out" || fault "the merge gives no advice"
exit 0
