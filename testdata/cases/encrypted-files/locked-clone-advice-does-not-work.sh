#!/bin/bash
# A user expects: the two remedies for a collision in a locked git-crypt clone work when pasted.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: %s\n%bstringData:\n%b' "$1" "${3:-}" "$2"; }

secret db '  password: changeme\n' > app/deploy/secret.yaml; release v1.0.0
secret db '  password: changeme\n  salt: changeme\n' > app/deploy/secret.yaml; release v1.0.1
team; git-crypt init >/dev/null 2>&1 || die git-crypt
git-crypt export-key ../key; echo 'secret.yaml filter=git-crypt diff=git-crypt' > .gitattributes
must get $U@v1.0.0 app; sed -i s/changeme/Xk29fjq7Lm3ZpR8v/ app/secret.yaml; save get
git clone -q . ../locked && cd ../locked || die clone
must update app@v1.0.1 --commit; report=$(tr -s ' \n' ' ' < "$W/out"); problems=
show=$(grep -o 'git show [0-9a-f]\{12\}' <<< "$report" | head -1)
[ -z "$show" ] || $show >/dev/null 2>&1 || problems="\`$show\` fails; "
git-crypt unlock ../key || die unlock; must update app@v1.0.1
grep -q salt app/secret.yaml || grep -qi 'undo[^#]*unlock' <<< "$report" || problems+="after unlocking, the update is 'up to date' without upstream's key"
[ -z "$problems" ] || fault "$problems"
update_committed app v1.0.1
