#!/bin/bash
# A user expects: in a locked clone, an encrypted Kptfile gets the advice to unlock.
. "$(dirname "$0")/../prelude.sh" || exit 2
need git-crypt
upstream; map web 'a: b' > app/deploy/web.yaml; release v1
team
git-crypt init > /dev/null 2>&1 || die git-crypt
echo 'app/Kptfile filter=git-crypt diff=git-crypt' > .gitattributes
get_app v1
git clone -q . ../locked && cd ../locked || die clone
run update app
says 'unlock'
