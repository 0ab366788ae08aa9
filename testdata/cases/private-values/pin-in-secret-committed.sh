#!/bin/bash
# A user expects: a PIN from an ignored values file that a chart puts into a Secret is not committed in plain text by a job that has --fail-on-review.
# CONTROL=1 leaves out the trigger: the PIN has quotes.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/private-values/helpers.bash" || exit 2
chart
printf 'token:\n  pin: 0\n' | sed 's/token/card/' > shop/values.yaml
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: card\nstringData:\n  slot: first\n' > shop/templates/card.yaml; publish 1.0.0
printf '  pin: {{ .Values.card.pin | quote }}\n' >> shop/templates/card.yaml; publish 1.0.1; serve
team; echo /private.yaml > .gitignore; save ignore
N=482913; if trigger; then echo "card: {pin: $N}"; else echo "card: {pin: \"$N\"}"; fi > private.yaml
must get --chart "$CHART@1.0.0" app --values private.yaml; save get
run update app@1.0.1 --commit --fail-on-review
says 'plain-text-secret'
in_git $N && fault "Git has the PIN, in $(git grep -l $N HEAD)"
exit 0
