#!/bin/bash
# A user expects: the Markdown for several packages hides private values, as that for one package does.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm git-crypt
mkdir -p c/templates repo; printf 'apiVersion: v2\nname: c\nversion: 1.0.0\n' > c/Chart.yaml
pack() {
  printf 'apiVersion: example.com/v1\nkind: Notifier\nmetadata:\n  name: alerts\nspec:\n  targets:\n  - name: {{ .Values.target }}\n    timeout: %s\n' $2 > c/templates/hooks.yaml
  helm package c --version $1 -d repo > /dev/null || die helm
}
echo 'target: none' > c/values.yaml; pack 1.0.0 5s; pack 1.0.1 9s; serve_charts
team; git-crypt init > /dev/null 2>&1 || die git-crypt
echo secrets.yaml > .gitignore; echo 'hooks.yaml filter=git-crypt' > .gitattributes
echo 'target: https://ping.example/Zq81xKettleT0k3nVb7' > secrets.yaml
for name in a b; do must get --chart $REPO/c@1.0.0 $name --values secrets.yaml; done; save get
packages=a@1.0.1; trigger && packages="a@1.0.1 b@1.0.1"
must update $packages --dry-run --format markdown; grep -m1 Kettle "$W/out" | sed 's/^/update: /' > "$W/shown"
must plan $packages --output "$W/plan.json"
must apply "$W/plan.json" --dry-run --format markdown; grep -m1 Kettle "$W/out" | sed 's/^/apply: /' >> "$W/shown"
mv "$W/shown" "$W/out"; [ ! -s "$W/out" ] || fault "the Markdown has the private URL"
