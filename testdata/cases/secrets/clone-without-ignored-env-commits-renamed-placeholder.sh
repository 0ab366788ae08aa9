#!/bin/bash
# A user expects: a clone that lacks an ignored file does not commit its placeholder as clean when upstream renames it.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
printf 'PASSWORD=change-me\nHOST=db\nPORT=5432\n' > app/deploy/secret.env
printf 'secretGenerator:\n- name: db\n  envs:\n  - secret.env\n' > app/deploy/kustomization.yaml; release v1.0.0
git -C app mv deploy/secret.env deploy/db-secret.env; sed -i s/secret.env/db-secret.env/ app/deploy/kustomization.yaml; release v1.0.1
team; echo '*.env' >> .gitignore; must get $U@v1.0.0 web; sed -i s/change-me/Xk29fjq7Lm3ZpR8vT4wQ/ web/secret.env; save get
git clone -q . ../colleague && cd ../colleague || die clone
run update web@v1.0.1 --commit
cd ../team && git pull -q --ff-only ../colleague main || die pull
clean && git grep -q change-me HEAD && grep -q db-secret.env web/kustomization.yaml && fault "clean, but the build now uses upstream's placeholder instead of the team's password"
update_committed web v1.0.1; needs_review not-applied
