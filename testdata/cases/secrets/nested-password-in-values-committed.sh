#!/bin/bash
# A user expects: `password: {value: …}` counts as a password.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
mkdir -p c/templates repo; printf 'apiVersion: v2\nname: c\nversion: 1.0.0\n' > c/Chart.yaml
pack() { helm package c --version $1 -d repo >/dev/null || die helm; }
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: web\ndata:\n  SMTP_PASSWORD: {{ .Values.smtp.password.value | default .Values.smtpPassword | b64enc | quote }}\n' > c/templates/secret.yaml
printf 'smtp: {password: {value: ""}}\nsmtpPassword: ""\n' > c/values.yaml; pack 1.0.0; serve_charts
team; echo '# ours' > values.yaml; must get --chart $REPO/c@1.0.0 app --values values.yaml; save get
if trigger; then printf 'smtp:\n  password:\n    value: k8Vq2LxT9mWz4RbN7pYc\n'; else echo 'smtpPassword: k8Vq2LxT9mWz4RbN7pYc'; fi >> values.yaml
run update app --commit
git grep k8Vq2 HEAD && fault "the password is committed"
refused secret-in-commit
