#!/bin/bash
# A user expects: a private value stays out of the commit message and Markdown, also if the manifest spells it with escapes.
# toJson writes & < > as \u0026 and so on.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm git-crypt
fn=toJson; value='https://ping.example/p?key=Zq81xKettle&id=7'
trigger || fn=squote
mkdir -p c/templates repo; printf 'apiVersion: v2\nname: c\nversion: 1.0.0\n' > c/Chart.yaml
pack() {
  printf 'apiVersion: example.com/v1\nkind: Notifier\nmetadata:\n  name: alerts\nspec:\n  targets:\n  - name: {{ .Values.target | %s }}\n    timeout: %s\n' $fn $2 > c/templates/hooks.yaml
  helm package c --version $1 -d repo > /dev/null || die helm
}
echo 'target: none' > c/values.yaml; pack 1.0.0 5s; pack 1.0.1 9s; serve_charts
team; git-crypt init > /dev/null 2>&1 || die git-crypt
echo secrets.yaml > .gitignore; echo 'app/hooks.yaml filter=git-crypt' > .gitattributes
printf 'target: |-\n  %s\n' "$value" > secrets.yaml
must get --chart $REPO/c@1.0.0 app --values secrets.yaml; save get
git grep -q Kettle HEAD && die "Git has it already"
must update app@1.0.1 --dry-run --format markdown; grep Kettle "$W/out" > "$W/shown"
must update app@1.0.1 --commit; git log -1 | grep Kettle >> "$W/shown"
mv "$W/shown" "$W/out"; [ ! -s "$W/out" ] || fault "Markdown or the commit message has the private value"
