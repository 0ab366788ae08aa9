#!/bin/bash
# A user expects: the pull request's text says why a build fails, but shows no password that kustomize quotes from my
# overlay, or Helm from my values. Needs helm and kustomize.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need helm kustomize; PASSWORD=Rk4vNp82XqLs
sync() { object example.org/v1 Sync files; printf 'spec:\n  access:\n  %s\n' "$1"; }
catalog; mkdir -p app shop/templates
sync '  login: change-me' > app/sync.yaml; lists sync.yaml > app/kustomization.yaml
printf 'apiVersion: v2\nname: shop\nversion: 1.0.0\n' > shop/Chart.yaml; echo 'login: change-me' > shop/values.yaml
map shop 'login: {{ .Values.login }}' > shop/templates/map.yaml; release v1.0.0
sync '- login: change-me' > app/sync.yaml
echo '{"properties": {"login": {"type": "string", "pattern": "^[a-z-]+$"}}}' > shop/values.schema.json; release v1.0.1

team; quietly get "$URL/app@v1.0.0" app; quietly get "$URL/shop@v1.0.0" shop
mkdir prod broken; sync "  login: $PASSWORD" > prod/patch.yaml
{ lists ../app; printf 'patches:\n- path: patch.yaml\n'; } > prod/kustomization.yaml
{ lists ../app; printf 'patches:\n- target: {kind: Sync}\n  patch: |\n    op: add\n    value: %s\n' $PASSWORD; } > broken/kustomization.yaml
helm_release shop '' "  values:\n    login: $PASSWORD\n"; save deploy

# hides PACKAGE ERROR
hides() {
  run update "$1@v1.0.1" --dry-run --format markdown
  grep -q $PASSWORD "$W/out" && fault "the text about $1 has the password"
  says "$2"
}
hides app 'wrong node kind: expected SequenceNode but got MappingNode'; says 'unable to parse SM or JSON patch'
hides shop "at '/login': '.hidden.' does not match pattern"
exit 0
