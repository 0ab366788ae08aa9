#!/bin/bash
# A user expects: `password: {value: …}` counts as a password, also inside a longer entry.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
mkdir -p c/templates repo; printf "apiVersion: v2\nname: c\nversion: 1.0.0\n" > c/Chart.yaml
pack() { helm package c --version $1 -d repo >/dev/null && helm repo index repo || die helm; }
serve_folder repo; C=http://127.0.0.1:$PORT/c
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: web\nstringData:\n  users: "admin:{{ .Values.password.value }}"\n' > c/templates/secret.yaml
echo 'password: {value: "", existingSecret: ""}' > c/values.yaml; pack 1.0.0; pack 1.0.1
team; echo '{}' > values.yaml
must get --chart $C@1.0.0 app --values values.yaml; save get
echo "password: {value: Xk29fjq7Lm3ZpR8vT4wQ}" > values.yaml
run update app@1.0.1 --commit
git grep Xk29fjq7 HEAD && fault "the password is committed"
refused secret-in-commit
