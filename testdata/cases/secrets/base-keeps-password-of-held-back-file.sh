#!/bin/bash
# A user expects: a value stays masked if the chart renames the ignored resource that has it.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy

mkdir -p c/templates repo; printf "apiVersion: v2\nname: c\nversion: 1.0.0\n" > c/Chart.yaml
pack() { helm package c --version $1 -d repo >/dev/null && helm repo index repo || die helm; }
serve_folder repo; C=http://127.0.0.1:$PORT/c
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  app.yaml: |\n    {{- toYaml .Values.config | nindent 4 }}\n' > c/templates/config.yaml
echo 'config: {level: info, a: b, c: d, e: f}' > c/values.yaml; pack 1.0.0
trigger && sed -i 's/name: web/name: web-agent/' c/templates/config.yaml
mv c/templates/config.yaml c/templates/config-agent.yaml; pack 1.0.1
team; printf 'secrets.yaml\nconfig.yaml\n' > .gitignore; echo 'config: {smtp: {pass: correct-horse-7}}' > secrets.yaml
must get --chart $C@1.0.0 app --values secrets.yaml; save get
must update app@1.0.1
eval "$(sed -n 's/^next: \(git add .*\)/\1/p' "$W/out")" >/dev/null
git grep --cached correct-horse-7 && fault "the advised command staged the password"
staged app/Kptfile 'version: 1.0.1'
