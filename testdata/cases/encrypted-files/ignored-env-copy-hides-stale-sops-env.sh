#!/bin/bash
# A user expects: a review if the update changes an ignored env file, but not its committed SOPS copy.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
export SOPS_DISABLE_VERSION_CHECK=1 SOPS_AGE_RECIPIENTS=age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj
printf 'secretGenerator:\n- name: db\n  envs:\n  - db.env\n' > app/deploy/kustomization.yaml; printf 'PASSWORD=change-me\nUSER=app\nSSLMODE=disable\n' > app/deploy/db.env; release v1.0.0
sed -i s/disable/require/ app/deploy/db.env; echo SALT=change-me >> app/deploy/db.env; release v1.0.1
team; must get $U@v1.0.0 app; echo /app/db.env > .gitignore; sed -i s/change-me/Xk29fjq7Lm3ZpR8v/ app/db.env
sops -e app/db.env > app/db.enc.env || die sops; sed -i s/db.env/db.enc.env/ app/kustomization.yaml; save get
[ -z "${CONTROL:-}" ] || rm app/db.env
must update app@v1.0.1 --commit
clean && fault "clean, but the committed and deployed db.enc.env lacks upstream's change"
update_committed app v1.0.1; needs_review not-applied
