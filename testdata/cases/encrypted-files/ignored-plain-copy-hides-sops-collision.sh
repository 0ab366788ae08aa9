#!/bin/bash
# A user expects: upstream's change of a SOPS Secret needs a review, even if its ignored plain copy lies beside it.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n'; printf '  %s\n' "$@"; }
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  selector:\n    matchLabels: {app: web}\n  template:\n    metadata:\n      labels: {app: web}\n    spec:\n      containers:\n      - name: web\n        image: example.com/web:%s\n        envFrom:\n        - secretRef: {name: db}\n' "$1"; }
export SOPS_DISABLE_VERSION_CHECK=1; export SOPS_AGE_RECIPIENTS=age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj
export SOPS_AGE_KEY=AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX # 32 times 0x42; it protects nothing
web 1 > app/deploy/web.yaml; secret 'password: change-me' 'sslmode: disable' > app/deploy/secret.yaml
printf 'resources:\n- web.yaml\n- secret.yaml\n' > app/deploy/kustomization.yaml; release v1.0.0
secret 'password: change-me' 'sslmode: require' 'salt: change-me' > app/deploy/secret.yaml; release v1.0.1
team; echo /db/secret.yaml >> .gitignore; must get $U@v1.0.0 db
sed -i s/change-me/Xk29fjq7Lm3ZpR8vT4wQ/ db/secret.yaml
sops --encrypt --encrypted-regex '^(data|stringData)$' db/secret.yaml > db/secret.enc.yaml || die sops
sed -i s/secret.yaml/secret.enc.yaml/ db/kustomization.yaml; save get
must update db@v1.0.1 --commit
clean && ! grep -q salt db/secret.enc.yaml && fault "clean, but the committed and deployed secret.enc.yaml lacks upstream's change"
update_committed db v1.0.1; needs_review not-applied
