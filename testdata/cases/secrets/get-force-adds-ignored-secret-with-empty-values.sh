#!/bin/bash
# A user expects: an ignored Secret stays out of Git, also if its placeholders are empty (git.md: "a file with a Secret or password, even a placeholder").
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: %s\nstringData:\n' "$1"; shift; printf '  %s\n' "$@"; }
map web 'a: b' > app/deploy/web.yaml; secret db "password: ${VALUE:-\"\"}" > app/deploy/secret.yaml; release v1.0.0
team; echo /blog/secret.yaml > .gitignore; save ignore
must get $U@v1.0.0 blog; secret db 'password: Xk29fjq7Lm3ZpR8vT4wQ' > blog/secret.yaml
advice=$(sed -n 's/^next: \(git add.*\)/\1/p' "$W/out"); bash -c "$advice" >/dev/null || die advice
git grep Xk29fjq7 HEAD && fault "the advised command committed the password of an ignored Secret"
committed blog/Kptfile
