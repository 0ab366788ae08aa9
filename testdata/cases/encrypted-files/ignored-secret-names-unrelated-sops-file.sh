#!/bin/bash
# A user expects: an update of an ignored Secret does not name a SOPS file that holds a different Secret.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: %s\nstringData:\n' "$1"; shift; printf '  %s\n' "$@"; }
export SOPS_DISABLE_VERSION_CHECK=1 SOPS_AGE_RECIPIENTS=age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj
secret db 'password: change-me' 'mode: a' > app/deploy/secret.yaml; release v1.0.0; sed -i 's/mode: a/mode: b/' app/deploy/secret.yaml; release v1.0.1
team; must get $U@v1.0.0 app; echo /app/secret.yaml > .gitignore
secret smtp 'password: Xk29fjq7Lm3ZpR8v' > app/smtp.enc.yaml; sops -e -i app/smtp.enc.yaml || die sops; save get
must update app@v1.0.1 --commit
clean || fault "a review that names smtp.enc.yaml, which holds a different Secret"
exit 0
