#!/bin/bash
# A user expects: the pull request's text shows no password that my team gives to a chart, although it is on both sides of
# the update: in the values of a rendered chart, in a parent's values, or in the fork's own values or template. Needs helm.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need helm; ONE=Rk4vNp82XqLs; TWO=quiet-walrus-lantern
publish() { printf 'apiVersion: v2\nname: shop\nversion: %s\n' $1 > shop/Chart.yaml
  { workload Deployment shop; printf '        command: [sh, -c, "vaultsync -k {{ .Values.login }} -e {{ b64enc .Values.login }} {{ include "shop.more" . }} %s"]\n' $2; } > shop/templates/app.yaml
  helm package shop -d "$W/repo" > /dev/null || die package; release v$1; }
catalog; mkdir -p shop/templates; echo 'login: change-me' > shop/values.yaml
echo '{{ define "shop.more" }}-q{{ end }}' > shop/templates/_more.tpl; publish 1.0.0 push; publish 1.0.1 mirror; serve_charts
# hides WHAT: the output describes upstream's change, and has no password.
hides() {
  grep -q -e $ONE -e $TWO -e "$(printf $ONE | base64)" "$W/out" && fault "the text has the password of $1"
  says mirror
}
markdown() { run update "$1" --dry-run --format markdown || fault "no report"; }
team; git remote add origin https://git.example.com/acme/team.git

echo "login: $ONE" > shop-values.yaml; quietly get --chart "$REPO/shop@1.0.0" rendered --values shop-values.yaml; save rendered
markdown rendered@1.0.1; hides "a rendered chart"
quietly plan rendered@1.0.1 --output "$W/plan.json"; run apply "$W/plan.json" --dry-run --format markdown; hides "a stored plan"
sed -i "s/$ONE/$TWO/" shop-values.yaml || die "no values file"; save rotate
markdown rendered@1.0.1; hides "changed values"
quietly update rendered@1.0.1 --commit; git log -1 --format=%B > "$W/out"; hides "a commit message"

quietly get "$URL/shop@v1.0.0" fork; echo "login: $ONE" > fork/values.yaml; sed -i "s/-q/-q $TWO/" fork/templates/_more.tpl; save fork
markdown fork@v1.0.1; hides "a fork"

mkdir -p mall/charts; quietly get "$URL/shop@v1.0.0" mall/charts/shop
printf 'apiVersion: v2\nname: mall\nversion: 1.0.0\ndependencies:\n- name: shop\n  version: 1.x\n' > mall/Chart.yaml
printf 'shop:\n  login: %s\n' $ONE > mall/values.yaml; save parent
markdown mall/charts/shop@v1.0.1; hides "a parent"
exit 0
