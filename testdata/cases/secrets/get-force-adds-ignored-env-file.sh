#!/bin/bash
# A user expects: an ignored env file of a secretGenerator stays out of Git.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
printf 'secretGenerator:\n- name: db\n  envs: [secret.env]\n' > app/deploy/kustomization.yaml; echo "${LINE:-DB_PASSWORD=}" > app/deploy/secret.env; release v1.0.0
team; echo '*.env' > .gitignore; save ignore
must get $U@v1.0.0 blog; echo DB_PASSWORD=Xk29fjq7Lm3ZpR8vT4wQ > blog/secret.env
advice=$(sed -n 's/^next: \(git add.*\)/\1/p' "$W/out"); bash -c "$advice" >/dev/null || die advice
git grep Xk29fjq7 HEAD && fault "the advised command committed the password of an ignored file"
committed blog/Kptfile
