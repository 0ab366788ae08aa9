#!/bin/bash
# A user expects: the stored base hides a private value that only ignored files have.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy

mkdir -p c/templates repo; printf "apiVersion: v2\nname: c\nversion: 1.0.0\n" > c/Chart.yaml
pack() { helm package c --version $1 -d repo >/dev/null && helm repo index repo || die helm; }
serve_folder repo; C=http://127.0.0.1:$PORT/c
key=password; trigger && key=${KEY:-pass}
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  app.yaml: |\n    {{- toYaml .Values.config | nindent 4 }}\n' > c/templates/config.yaml
echo 'config: {level: info}' > c/values.yaml; pack 1.0.0; pack 1.0.1
team; printf 'secrets.yaml\nconfig.yaml\n' > .gitignore; echo '{}' > secrets.yaml
must get --chart $C@1.0.0 app --values secrets.yaml; save get
echo "config: {smtp: {$key: correct-horse-7}}" > secrets.yaml
must update app@1.0.1 --commit
git grep correct-horse-7 HEAD && fault "the password is committed, although every file of yours that has it is ignored"
update_committed app 1.0.1
