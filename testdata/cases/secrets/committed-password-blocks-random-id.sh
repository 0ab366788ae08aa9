#!/bin/bash
# A user expects: a committed password does not make a new ID in its values file a secret.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
mkdir -p c/templates repo; printf "apiVersion: v2\nname: c\nversion: 1.0.0\n" > c/Chart.yaml
pack() { helm package c --version $1 -d repo >/dev/null && helm repo index repo || die helm; }
serve_folder repo; C=http://127.0.0.1:$PORT/c
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  zone: {{ .Values.zone }}\n' > c/templates/config.yaml
echo 'zone: none' > c/values.yaml; pack 1.0.0; pack 1.0.1
team; echo 'a: b' > values.yaml; trigger && echo 'password: dev-only-1' > values.yaml; save values
must get --chart $C@1.0.0 app --values values.yaml; save get
echo "zone: 3f9a1c7e5b2d4086a1f3c9e7b5d20486" >> values.yaml
run update app@1.0.1 --commit
[ -z "$(git status --porcelain)" ] || fault "a zone ID is held back"
update_committed app 1.0.1
