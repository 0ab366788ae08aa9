#!/bin/bash
# A user expects: if a chart's new version refuses my values, the bot says why, but without my password. Needs helm.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need helm; PASSWORD=Rk4vNp82XqLs
publish() { printf 'apiVersion: v2\nname: shop\nversion: %s\n' $1 > shop/Chart.yaml; helm package shop -d "$W/repo" > /dev/null || die package; }
catalog; mkdir -p shop/templates; echo 'login: change-me' > shop/values.yaml
map shop 'login: {{ .Values.login }}' > shop/templates/map.yaml; publish 1.0.0
echo '{"properties": {"login": {"type": "string", "pattern": "^[a-z-]+$"}}}' > shop/values.schema.json; publish 1.0.1
serve_charts

team; echo "login: $PASSWORD" > shop-values.yaml; quietly get --chart "$REPO/shop@1.0.0" shop --values shop-values.yaml; save get
run bot shop@1.0.1
grep -q $PASSWORD "$W/out" && fault "the log has the password"
says "at '/login': '.hidden.' does not match pattern"
exit 0
