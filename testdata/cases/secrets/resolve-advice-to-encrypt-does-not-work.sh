#!/bin/bash
# A user expects: "Ignore or encrypt it, and run `pkgupdate resolve`" works if I encrypt it.
. "$(dirname "$0")/../prelude.sh" || exit 2
U=https://git.example.com/acme/app.git/deploy
upstream
command -v git-crypt >/dev/null && command -v helm >/dev/null || die "no git-crypt or helm"
mkdir -p gate/templates repo
printf '{{- if .Values.password }}\napiVersion: v1\nkind: Secret\nmetadata:\n  name: gate\n  labels:\n    helm.sh/chart: gate-{{ .Chart.Version }}\nstringData:\n  password: {{ .Values.password }}\n{{- end }}\n' > gate/templates/secret.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: gate\n  labels:\n    helm.sh/chart: gate-{{ .Chart.Version }}\n' > gate/templates/config.yaml
for v in 1.0.0 1.0.1; do printf 'apiVersion: v2\nname: gate\nversion: %s\n' $v > gate/Chart.yaml; helm package gate -d repo >/dev/null || die helm; done
serve_charts
team; git-crypt init >/dev/null 2>&1; echo 'secrets.yaml filter=git-crypt diff=git-crypt' > .gitattributes
trigger || echo g/secret.yaml > .gitignore
echo 'password: ""' > secrets.yaml
must get --chart $REPO/gate@1.0.0 g --values secrets.yaml; must git enable; save get
git switch -qc ben; must update g@1.0.1 --commit; git switch -q main
# The update holds g/secret.yaml back, so it stays untracked.
echo 'password: correct-horse-1' > secrets.yaml; must update g; git commit -qam password || die commit
git merge ben > /dev/null 2>&1; run resolve
trigger || exit 0
says 'encrypt it'
echo 'g/secret.yaml filter=git-crypt diff=git-crypt' >> .gitattributes; git add .gitattributes
run resolve || grep -q 'git add' "$W/out" || fault "resolve repeats its error, and forbids the git add that would end it"
exit 0
