#!/bin/bash
# A user expects: a bot without the git-crypt key updates cleanly if upstream changes only a resource that we deleted.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: %s\nstringData:\n' "$1"; shift; printf '  %s\n' "$@"; }
secret db 'password: change-me' > app/deploy/secret.yaml; map web 'v: a' > app/deploy/web.yaml; map demo 'v: a' > app/deploy/demo.yaml; release v1.0.0
sed -i 's/v: a/v: b/' app/deploy/{web,demo}.yaml; release v1.0.1
team; git-crypt init >/dev/null 2>&1 || die git-crypt; echo 'secret.yaml filter=git-crypt diff=git-crypt' > .gitattributes
must get $U@v1.0.0 app; rm app/demo.yaml; sed -i s/change-me/Xk29fjq7Lm3ZpR8v/ app/secret.yaml; save get
git clone -q . ../locked && cd ../locked || die clone
run update app@v1.0.1 --commit
clean || fault "a review, although secret.yaml is upstream's own file, which upstream did not change"
exit 0
