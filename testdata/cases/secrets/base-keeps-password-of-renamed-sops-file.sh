#!/bin/bash
# A user expects: the base masks the private values of a SOPS file under any name.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
export SOPS_DISABLE_VERSION_CHECK=1; export SOPS_AGE_RECIPIENTS=age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj
export SOPS_AGE_KEY=AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX # 32 times 0x42; it protects nothing
encrypt() { sops -e -i --encrypted-regex '^(data|stringData)$' "$1" || die sops; }
mkdir -p c/templates repo; printf 'apiVersion: v2\nname: c\nversion: 1.0.0\n' > c/Chart.yaml
pack() { helm package c --version $1 -d repo >/dev/null || die helm; }
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  app.yaml: |\n    {{- toYaml .Values.config | nindent 4 }}\n' > c/templates/config.yaml
echo 'config: {level: info}' > c/values.yaml; pack 1.0.0; serve_charts
team; echo /secrets.yaml > .gitignore; echo 'config: {smtp: {pass: correct-horse-7}}' > secrets.yaml
must get --chart $REPO/c@1.0.0 app --values secrets.yaml
encrypt app/config.yaml; trigger && mv app/config.yaml app/config.sops.yaml
must update app --allow-dirty; save get
git grep correct-horse HEAD && fault "the advice was followed, and the base still has the password"
committed app/.pkgupdate-base
