#!/bin/bash
# A user expects: a merged chart's git-crypt Secret has the merged password, and Git holds no plain text.
. "$(dirname "$0")/../prelude.sh" || exit 2
U=https://git.example.com/acme/app.git/deploy
upstream
mkdir -p gate/templates repo
cat > gate/templates/secret.yaml <<'Y'
apiVersion: v1
kind: Secret
metadata:
  name: gate
  labels:
    app: gate
stringData:
  password: {{ .Values.password }}
Y
{ echo '{{- if .Values.smtpPassword }}'; sed 's/name: gate/name: smtp/; s/Values.password/Values.smtpPassword/' gate/templates/secret.yaml; echo '{{- end }}'; } > gate/templates/smtp-secret.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: gate\n  labels:\n    helm.sh/chart: gate-{{ .Chart.Version }}\ndata:\n  size: {{ .Values.size }}\n' > gate/templates/config.yaml
for v in 1.0.0 1.0.1; do printf 'apiVersion: v2\nname: gate\nversion: %s\n' $v > gate/Chart.yaml; helm package gate -d repo >/dev/null || die helm; done
serve_charts; team; trigger && { git-crypt init >/dev/null 2>&1; echo '*secret*.yaml filter=git-crypt diff=git-crypt' > .gitattributes; }
echo 'size: small' > values.yaml; echo 'password: correct-horse-1' > secrets.yaml
must get --chart $REPO/gate@1.0.0 g --values values.yaml --values secrets.yaml; must git enable; save get
git switch -qc ben; must update g@1.0.1; save update; git switch -q main
sed -i s/small/large/ values.yaml; must update g; save size; sed -i s/horse-1/horse-2/ secrets.yaml; save rotate
git merge ben >/dev/null 2>&1; echo l | script -qec "$PKG resolve" /dev/null > "$W/out"; git commit -q --no-edit >> "$W/out" 2>&1 || fault "the merge is not finished"; $PKG update g -q >> "$W/out" 2>&1
problems=; grep -q horse-2 g/secret.yaml || problems="the old password stays, and update has nothing to do. "
trigger && git cat-file --batch-all-objects --batch | grep -aq correct-horse && problems+="Git's objects hold the password in plain text."
[ -z "$problems" ] || fault "$problems"
exit 0
