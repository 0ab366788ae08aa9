#!/bin/bash
# A user expects: the advised `kubectl apply` says that a SOPS file has to be decrypted.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
deployment() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels: {app: %s}\n  template:\n    metadata:\n      labels: {app: %s}\n    spec:\n      containers:\n      - name: main\n        image: %b\n' $1 $1 $1 "$2"; }

export SOPS_DISABLE_VERSION_CHECK=1; export SOPS_AGE_RECIPIENTS=age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj
export SOPS_AGE_KEY=AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX # 32 times 0x42; it protects nothing
printf "apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  password: changeme\n" > app/deploy/secret.yaml
encrypt() { sops -e -i --encrypted-regex "^(data|stringData)$" app/secret.yaml || die sops; }
deployment web web:1 > app/deploy/web.yaml
team; must get --from ../app/deploy app@v1.0.0; trigger && encrypt; save get
deployment web web:2 > ../app/deploy/web.yaml; must update app@v1.0.1 --from ../app/deploy
trigger && grep -q 'kubectl apply.*-f app ' "$W/out" && ! grep -qiE 'sops|decrypt' "$W/out" && fault "the advice applies ciphertext"
says 'kubectl apply.*-f app '
