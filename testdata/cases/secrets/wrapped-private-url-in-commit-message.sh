#!/bin/bash
# A user expects: a private URL stays out of the commit message, also if it is longer than a line.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm git-crypt
upstream
hooks() { printf 'apiVersion: example.com/v1\nkind: Notifier\nmetadata:\n  name: alerts\nspec:\n  targets:\n  - name: default\n    timeout: 5s\n  - name: %s\n    timeout: %s\n' "$1" "$2"; }
mkdir -p c/templates repo; printf 'apiVersion: v2\nname: c\nversion: 1.0.0\n' > c/Chart.yaml
pack() { hooks '{{ .Values.webhook }}' $2 > c/templates/hooks.yaml; helm package c --version $1 -d repo > /dev/null || die helm; }
echo 'webhook: none' > c/values.yaml; pack 1.0.0 5s; pack 1.0.1 9s; serve_charts
team; git-crypt init > /dev/null 2>&1 || die git-crypt
echo secrets.yaml > .gitignore; echo 'app/hooks.yaml filter=git-crypt' > .gitattributes
TOKEN=3f2a9c1e-b7d4; trigger && TOKEN=3f2a9c1e-b7d4-4e8a-a1c5-9d0b6e7f2a48
echo "webhook: https://hc-ping.example/$TOKEN" > secrets.yaml
must get --chart $REPO/c@1.0.0 app --values secrets.yaml; save get
must update app@1.0.1 --commit
git log -1 | tee "$W/out" | tr -d ' \n' | grep -q $TOKEN && fault "the commit message has the whole token"
update_committed app 1.0.1
