#!/bin/bash
# A user expects: a review if the committed SOPS Secret lacks a newly required key, also if its plain source is ignored beside it.
# SEALED=1 uses a SealedSecret. CONTROL=1 deletes the ignored file, as in any other clone.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
export SOPS_DISABLE_VERSION_CHECK=1; export SOPS_AGE_RECIPIENTS=age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj
export SOPS_AGE_KEY=AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX # 32 times 0x42; it protects nothing
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: %s\n%bstringData:\n%b' "$1" "${3:-}" "$2"; }
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n%bspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: example.com/web:1\n        env:\n%b' "${2:-}" "$1"; }
ref() { printf '        - name: %s\\n          valueFrom:\\n            secretKeyRef: {name: %s, key: %s}\\n' "$1" "$2" "$3"; }

secret db '  password: changeme\n' > app/deploy/secret.yaml; web "$(ref PW db password)" > app/deploy/web.yaml; release v1.0.0
secret db '  password: changeme\n  salt: changeme\n' > app/deploy/secret.yaml; web "$(ref PW db password)$(ref SALT db salt)" > app/deploy/web.yaml; release v1.0.1
team; echo secret.yaml > .gitignore; must get $U@v1.0.0 app
sed -i s/changeme/Xk29fjq7Lm3ZpR8v/ app/secret.yaml
if [ -n "${SEALED:-}" ]; then printf 'apiVersion: bitnami.com/v1alpha1\nkind: SealedSecret\nmetadata:\n  name: db\nspec:\n  encryptedData:\n    password: AgBy3i4OJSWK+PiTySYZZA9rO43cGDEq\n'
else sops --encrypt --encrypted-regex '^(data|stringData)$' app/secret.yaml; fi > app/secret.enc.yaml || die sops
save get; [ -z "${CONTROL:-}" ] || rm app/secret.yaml
must update app@v1.0.1 --commit
git grep -q 'key: salt' HEAD -- app/web.yaml || die "no new key"
clean && ! git grep -q 'salt:' HEAD -- app/secret.enc.yaml && fault "clean, but the committed Deployment needs a key that the committed Secret lacks"
update_committed app v1.0.1; needs_review not-applied
