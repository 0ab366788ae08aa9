#!/bin/bash
# A user expects: an update does not start tracking an ignored Secret that upstream ships without values.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: %s\nstringData:\n' "$1"; shift; printf '  %s\n' "$@"; }
map web 'a: b' > app/deploy/web.yaml; release v1.0.0
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\ntype: Opaque\n' > app/deploy/secret.yaml; release v1.0.1
team; echo /blog/secret.yaml >> .gitignore
must get $U@v1.0.0 blog; secret db 'password: Xk29fjq7Lm3ZpR8vT4wQ' > blog/secret.yaml; save get
git clone -q . ../colleague && cd ../colleague || die clone
run update blog@v1.0.1 --commit
cd ../team && git pull -q --ff-only ../colleague main || die pull
clean && ! grep -q Xk29fjq7 blog/secret.yaml && fault "a clean update committed the ignored file, and the pull erased the password"
update_committed blog v1.0.1; needs_review not-applied
