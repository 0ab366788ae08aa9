#!/bin/bash
# What must hold: without a terminal, `update --commit` commits a host name of a git-crypt file if an Ingress
# in another folder of the repository already has it in plain text. Needs git-crypt.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need git-crypt; VALUE=shop.acme.example
app() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: portal\ndata:\n  release: "%s"\n' "$1"; }
catalog; mkdir portal
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: portal\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configPath: setters.yaml\n' > portal/Kptfile
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: setters\n  annotations:\n    config.kubernetes.io/local-config: "true"\ndata:\n  domain: portal.example.com\n' > portal/setters.yaml
app 1.0.0 > portal/app.yaml; release v1.0.0
{ app 1.0.1; echo '  origin: portal.example.com # kpt-set: ${domain}'; } > portal/app.yaml; release v1.0.1
team; git-crypt init > /dev/null 2>&1 || die git-crypt; echo 'portal/setters.yaml filter=git-crypt diff=git-crypt' > .gitattributes
quietly get "$URL/portal@v1.0.0" portal; sed -i "s/portal.example.com/$VALUE/" portal/setters.yaml
mkdir edge; printf 'apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata:\n  name: shop\nspec:\n  rules:\n  - host: %s\n' $VALUE > edge/shop.yaml; save start
record $PKG update portal@v1.0.1 --commit || fault "the update is refused for a value that Git has"
git show HEAD:portal/app.yaml | grep -q $VALUE || fault "the update is not committed"
exit 0
