#!/bin/bash
# A user expects: every way to update judges and describes what the chart renders, and none shows a password.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm; chart_upstream
with_login() { printf '          env:\n            - {name: LOGIN, value: "%s/{{ .Values.password }}"}\n            - {name: AUTH, value: "{{ printf "%s:%%s" .Values.password | b64enc }}"}\n' $1 $1; }
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  %s: {{ .Values.password }}\n  token: {{ randAlphaNum 20 }}\n' $1; }
cp "$T/deployment.yaml" plain; with_login app >> "$T/deployment.yaml"; secret old > "$T/secret.yaml"; release v1.0.0
{ cat plain; with_login notes; echo '      hostNetwork: {{ not .Values.isolated }}'; } > "$T/deployment.yaml"
secret new > "$T/secret.yaml"; chart 1.0.1 2.1.1; release v1.0.1
get v1.0.0; quietly get $U/app.git/deploy@v1.0.0 other; helm_release 'password: Blue-Kettle-47' > release.yaml; save fork
git clone -q --bare . "$W/team.git" && git remote add origin $U/team.git && git fetch -q || die origin
encoded=$(printf notes:Blue-Kettle-47 | base64)
is_hidden() { ! grep -e Blue-Kettle -e "$encoded" "$@" || fault "the password is shown"; }
judged() { says 'host access'; is_hidden "$W/out"; }
described() { judged; says 'HelmRelease notes'; says '2.1.0.* → .*2.1.1'; says LOGIN; }
for format in text details markdown; do must update app@v1.0.1 --dry-run --format $format; described; done
must update app@v1.0.1 --dry-run --format json; judged; says 'release.yaml#notes'
must update app@v1.0.1 other@v1.0.1 --dry-run; judged
must bot app@v1.0.1; git log --all --format=%B > "$W/messages"; is_hidden "$W/out" "$W/messages"; says new-privileges
cd "$W"; printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: Fleet\nrepositories: [{url: "%s"}]\n' $U/team.git > fleet.yaml
must fleet plan --format=json; judged
cd team; must update app@v1.0.1 --walk --dry-run; judged
must plan app@v1.0.1 -o "$W/plan.json"; described; is_hidden "$W/plan.json"
must apply "$W/plan.json"; described
exit 0
