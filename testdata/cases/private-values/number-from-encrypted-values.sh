#!/bin/bash
# A user expects: an account number that is only in an encrypted values file and an encrypted manifest stays out of Git, also out of the commit message and the stored base.
# CONTROL=1 leaves out the trigger: the number has quotes.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/private-values/helpers.bash" || exit 2
need git-crypt
chart
printf 'account: 0\n' > shop/values.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: billing\ndata:\n  mode: monthly\n' > shop/templates/billing.yaml; publish 1.0.0
printf '  account: {{ .Values.account | int64 | quote }}\n' >> shop/templates/billing.yaml; publish 1.0.1; serve
team; git-crypt init >/dev/null 2>&1 || die git-crypt
printf '%s filter=git-crypt diff=git-crypt\n' private.yaml app/billing.yaml > .gitattributes
N=672045519038; if trigger; then echo "account: $N"; else echo "account: \"$N\""; fi > private.yaml; save values
must get --chart "$CHART@1.0.0" app --values private.yaml; save get
in_git $N && die "Git has the number already"
run update app@1.0.1 --commit
update_committed app 1.0.1
grep -q $N app/billing.yaml || fault "the update did not write the number"
git log --format=%B | grep -q $N && fault "the commit message quotes the number"
in_git $N && fault "Git has the number, in $(git grep -l $N HEAD)"
exit 0
