#!/bin/bash
# A user expects: a plain update does not commit an account number from an ignored setters file under --fail-on-review, as it does not commit a name from there.
# CONTROL=1 leaves out the trigger: the account has letters.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/private-values/helpers.bash" || exit 2
catalog
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: audit\npipeline:\n  mutators:\n    - image: gcr.io/kpt-fn/apply-setters:v0.2\n      configPath: setters.yaml\n' > Kptfile
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: setters\n  annotations:\n    config.kubernetes.io/local-config: "true"\ndata:\n  account: "0"\n' > setters.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: audit\ndata:\n  level: full\n' > audit.yaml; release v1.0.0
printf '  sink: accounts/0/logs # kpt-set: accounts/${account}/logs\n' >> audit.yaml; release v1.0.1
team; echo /audit/setters.yaml > .gitignore; must get "$URL@v1.0.0" audit; save get
N=804417290365; trigger || N=wickerby
sed -i.bak "s/account: .*/account: \"$N\"/" audit/setters.yaml; rm audit/setters.yaml.bak; grep -q $N audit/setters.yaml || die setter
run update audit@v1.0.1 --commit --fail-on-review
needs_review private-value
in_git $N && fault "Git has the account, in $(git grep -l $N HEAD)"
exit 0
