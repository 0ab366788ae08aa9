#!/bin/bash
# A user expects: the commit that `undo` advises has no password in plain text.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: %s\n%bstringData:\n%b' "$1" "${3:-}" "$2"; }
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n%bspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: example.com/web:1\n        env:\n%b' "${2:-}" "$1"; }
ref() { printf '        - name: %s\\n          valueFrom:\\n            secretKeyRef: {name: %s, key: %s}\\n' "$1" "$2" "$3"; }

mkdir app/deploy/secrets; secret db '  password: changeme\n' > app/deploy/secrets/db.yaml; web "$(ref PW db password)" > app/deploy/web.yaml; release v1.0.0
git -C app mv deploy/secrets deploy/secret; release v1.0.1
team; git-crypt init >/dev/null 2>&1 || die git-crypt
echo 'app/secrets/** filter=git-crypt diff=git-crypt' > .gitattributes
must get $U@v1.0.0 app; sed -i s/changeme/Xk29fjq7Lm3ZpR8v/ app/secrets/db.yaml; save get
must update app@v1.0.1
sed -i s/secrets/secret/ .gitattributes; save update   # the note asks to encrypt the moved file
git cat-file --batch-all-objects --batch | grep -aq Xk29fjq7 && die "leaked before undo"
must undo app
eval "$(sed -n 's/^next: \(git .*\)/\1/p' "$W/out")" >/dev/null
git cat-file --batch-all-objects --batch | grep -aq Xk29fjq7 && fault "the advised commit has the password in plain text"
updated app v1.0.0; has app/secrets/db.yaml Xk29fjq7
