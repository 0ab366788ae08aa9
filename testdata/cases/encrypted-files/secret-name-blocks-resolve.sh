#!/bin/bash
# A user expects: `resolve` finishes if a revert references an encrypted Secret by its name.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; deployment web web:1 > app/deploy/web.yaml; release v1.0.0
deployment web web:2 > app/deploy/web.yaml; release v1.1.0
get_with_driver v1.0.0
need git-crypt; git-crypt init > /dev/null 2>&1
trigger && echo 'app/login.yaml filter=git-crypt diff=git-crypt' >> .gitattributes
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: %s\nstringData:\n  password: Blue-Kettle-47\n' "${NAME:=db-login}" > app/login.yaml; save login
git switch -qc colleague; sed -i s/web:1/web:1-fixed/ app/web.yaml
printf '          envFrom:\n            - secretRef:\n                name: %s\n' "$NAME" >> app/web.yaml; save use
sed -i '/envFrom/,$d; s/web:1-fixed/web:3/' app/web.yaml; save remove
sed -i s/web:3/web:4/ app/web.yaml; save later
record git revert HEAD~ && die "no conflict"
printf 'u\nu\n' | script -qec "$PKG resolve" /dev/null > "$W/out"
says 'web.yaml: resolved'
exit 0
