#!/bin/bash
# A user expects: --commit refuses an uncommitted password in a Go MySQL DSN, as it does in a URL.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
mkdir -p c/templates repo; printf "apiVersion: v2\nname: c\nversion: 1.0.0\n" > c/Chart.yaml
pack() { helm package c --version $1 -d repo >/dev/null && helm repo index repo || die helm; }
serve_folder repo; C=http://127.0.0.1:$PORT/c
printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: example.com/web:1\n        env:\n{{- range $k, $v := .Values.env }}\n        - name: {{ $k }}\n          value: {{ $v | quote }}\n{{- end }}\n' > c/templates/web.yaml
echo 'env: {LOG: info}' > c/values.yaml; pack 1.0.0; pack 1.0.1
team; echo '{}' > values.yaml
must get --chart $C@1.0.0 app --values values.yaml; save get
echo 'env: {DATABASE_DATASOURCE: "ci:Xk29fjq7Lm3ZpR8vT4wQ@tcp(mysql:3306)/ci?parseTime=true"}' > values.yaml
run update app@1.0.1 --commit
git grep Xk29fjq7 HEAD && fault "the password is committed"
refused secret-in-commit
