#!/bin/bash
# A user expects: the note on text that Flux rejects shows no part of a password from ignored values.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/flux/helpers.bash"
need helm
mkdir -p c/templates repo; printf 'apiVersion: v2\nname: c\nversion: 1.0.0\n' > c/Chart.yaml
map c 'dsn: {{ .Values.password | quote }}' 'run: cd ${DIR}' > c/templates/c.yaml
helm package c -d repo > /dev/null || die helm
serve_charts
trigger && password='Zq8${Kx7p}w9aa' || password=Zq8Kx7pw9aa
team; flux ./app 'postBuild: {substitute: {DOMAIN: example.org}}' > flux.yaml
echo secrets.yaml > .gitignore; echo "password: $password" > secrets.yaml; save start
must get --chart "$REPO/c@1.0.0" app --values secrets.yaml
says '\{DIR\}'
! grep -q Kx7p "$W/out" || fault "a part of the password is shown"
