#!/bin/bash
# A user expects: a merge puts no markers into ciphertext that is text, which would not decrypt then.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; map web 'first: a' 'second: b' > app/deploy/web.yaml; release v1.0.0
team_with_driver
git config filter.vault.clean "tr -d '\r' | base64"; git config filter.vault.smudge "tr -d '\r' | base64 -d"
echo 'app/web.yaml filter=vault' >> .gitattributes; get_app v1.0.0
git checkout -qb side; perl -pi -e 's/first: a/first: side/' app/web.yaml; save side
git checkout -q main; perl -pi -e 's/second: b/second: main/' app/web.yaml; save main
record git merge side && die "no conflict"
says 'it is encrypted'; has app/web.yaml 'second: main'
run resolve && fault "resolve dropped the other branch's change"
perl -pi -e 's/first: a/first: side/' app/web.yaml
must resolve
git cat-file --filters :0:app/web.yaml | grep -q 'first: side' || fault "resolve staged nothing"
