#!/bin/bash
# A user expects: no output shows a committed password that a chart copies into an ordinary field.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
mkdir -p c/templates repo
printf 'apiVersion: v2\nname: c\nversion: 1.0.0\n' > c/Chart.yaml
pack() { helm package c --version "$1" -d repo > /dev/null || die helm; }
variable() { printf '            - name: %s\n              value: %s\n' "$@" >> c/templates/web.yaml; }
{ deployment web web:1; echo '          env:'; } > c/templates/web.yaml
variable LOGIN 'app/{{ .Values.db.password }}'
variable CACHE '{{ .Values.cache.password }}/0'
pack 1.0.0
sed -i 's/web:1/web:2/; s|}}/0|}}/1|' c/templates/web.yaml
variable ENCODED '{{ .Values.db.password | b64enc }}'
variable PAIR '{{ printf "app:%s" .Values.db.password | b64enc }}'
map web 'login: {{ .Values.db.password }}' > c/templates/config.yaml
pack 1.0.1
serve_charts
values() { printf 'db: {password: %s}\ncache: {password: hunter2}\n' "$1" > values.yaml; }
team; values Red-Teapot-12; save values
must get --chart "$REPO/c@1.0.0" app --values values.yaml; save get
sed -i 's|hunter2/0|hunter2/5|' app/web.yaml; values Blue-Kettle-47; save edit

shows_no_password() {
  local encoded pair
  encoded=$(printf Blue-Kettle-47 | base64) pair=$(printf app:Blue-Kettle-47 | base64)
  ! grep -qF -e Red-Teapot -e Blue-Kettle -e hunter2 -e "$encoded" -e "$pair" "$W/out" ||
    fault "$1 shows a password"
}
shows() { local pattern=$1; shift; run "$@"; says "$pattern"; shows_no_password "$*"; }
IMAGE='web:2|web 1 → 2'
shows CACHE diff app
for format in text diff details json markdown html; do shows "$IMAGE" update app@1.0.1 --dry-run --format $format; done
shows "$IMAGE" plan app@1.0.1 -o "$W/plan.json"
shows "$IMAGE" plan show "$W/plan.json" --format diff
shows "$IMAGE" update app@1.0.1
shows CACHE choose app --on-conflict local --format diff
quietly undo app
shows "$IMAGE" update app@1.0.1 --on-conflict upstream --commit
committed app/web.yaml app/Blue-Kettle-47
git log -1 --format=%B > "$W/out"; says web:2; shows_no_password "the commit message"
