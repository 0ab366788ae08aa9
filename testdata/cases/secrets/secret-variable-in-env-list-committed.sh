#!/bin/bash
# A user expects: AGENT_SECRET from a git-crypt values file stays out of Git, also as a name/value item.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: %s\nstringData:\n' "$1"; shift; printf '  %s\n' "$@"; }
mkdir -p c/templates repo; printf "apiVersion: v2\nname: c\nversion: 1.0.0\n" > c/Chart.yaml
pack() { helm package c --version $1 -d repo >/dev/null && helm repo index repo || die helm; }
serve_folder repo; C=http://127.0.0.1:$PORT/c
printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: example.com/web:1\n        env:\n{{- range $k, $v := .Values.env }}\n        - name: {{ $k }}\n          value: {{ $v | quote }}\n{{- end }}\n{{- with .Values.extraEnv }}\n{{ toYaml . | indent 8 }}\n{{- end }}\n' > c/templates/web.yaml
echo '{env: {LOG: info}, extraEnv: []}' > c/values.yaml; pack 1.0.0; pack 1.0.1
team; git-crypt init >/dev/null 2>&1 || die git-crypt
echo 'secrets.yaml filter=git-crypt diff=git-crypt' > .gitattributes; echo 'env: {LOG: info}' > secrets.yaml
must get --chart $C@1.0.0 app --values secrets.yaml; save get
printf 'extraEnv:\n- name: AGENT_SECRET\n  value: correct-horse-battery-7\n' > secrets.yaml; save secret
run update app@1.0.1 --commit
git cat-file --batch-all-objects --batch | grep -aF correct-horse-battery-7 && fault "the secret is committed in plain text"
refused secret-in-commit
