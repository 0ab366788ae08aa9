#!/bin/bash
# A user expects: moving a value to a public values file causes no collision.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
deployment() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels: {app: %s}\n  template:\n    metadata:\n      labels: {app: %s}\n    spec:\n      containers:\n      - name: main\n        image: %b\n' $1 $1 $1 "$2"; }
export SOPS_DISABLE_VERSION_CHECK=1; export SOPS_AGE_RECIPIENTS=age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj
export SOPS_AGE_KEY=AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX # 32 times 0x42; it protects nothing
encrypt() { sops -e -i --encrypted-regex '^(data|stringData)$' "$1" || die sops; }
mkdir -p c/templates repo; printf 'apiVersion: v2\nname: c\nversion: 1.0.0\n' > c/Chart.yaml
pack() { helm package c --version $1 -d repo >/dev/null || die helm; }
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  HOST: {{ .Values.host }}\n' > c/templates/config.yaml
deployment web 'web:{{ .Chart.Version }}' > c/templates/web.yaml; echo 'host: x' > c/values.yaml; pack 1.0.0; pack 1.0.1; serve_charts
team; echo /secrets.yaml > .gitignore; echo 'host: mail.corp.example' > secrets.yaml; echo '{}' > values.yaml
must get --chart $REPO/c@1.0.0 app --values values.yaml --values secrets.yaml; encrypt app/config.yaml; must update app --allow-dirty; save get
trigger && { cp secrets.yaml values.yaml; echo '{}' > secrets.yaml; save public; }
must update app@1.0.1
grep -q collided ../out && fault "the rendered ConfigMap is unchanged, but collides"
updated app 1.0.1
