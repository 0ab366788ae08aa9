#!/bin/bash
# A user expects: the pull request's text shows no password from my committed values, although a forked chart's render puts it
# after a flag of a little-known program. It is in no file of the package, so the pull request's diff lacks it. Needs helm.
# CONTROL=1 leaves out the trigger: the flag is called --password.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need helm; ONE=Rk4vNp82XqLs; K=--password; trigger && K=-k
publish() { printf 'apiVersion: v2\nname: shop\nversion: %s\n' $1 > shop/Chart.yaml
  { workload Deployment shop; printf '        command: [sh, -c, "vaultsync %s {{ .Values.login }} %s"]\n' $K $2; } > shop/templates/app.yaml; release v$1; }
catalog; mkdir -p shop/templates; echo 'login: change-me' > shop/values.yaml; publish 1.0.0 push; publish 1.0.1 mirror
team; git remote add origin https://git.example.com/acme/team.git; quietly get "$URL/shop@v1.0.0" shop; mkdir apps
{ object argoproj.io/v1alpha1 Application shop; printf 'spec:\n  project: default\n  destination: {namespace: shop}\n  source:\n    repoURL: https://git.example.com/acme/team.git\n    path: shop\n    helm:\n      valuesObject:\n        login: %s\n' $ONE; } > apps/shop.yaml; save start
$PKG update shop@v1.0.1 --dry-run --format markdown > "$W/out" 2>&1 < /dev/null || fault "no report"
grep -q $ONE "$W/out" && fault "the pull request's text has the password"
exit 0
