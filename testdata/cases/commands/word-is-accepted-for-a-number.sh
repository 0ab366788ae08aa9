#!/bin/bash
# A user expects: the review page does not write `replicas: ten`, which no cluster accepts. It already refuses a number
# for a string.
# CONTROL=1 leaves out the trigger: the answer is 10.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commands.sh"
# page apply|save VALUE TARGET: answer the first collision with VALUE, if there is one, and press the button.
publish() { workload Deployment web | sed "s/^spec:/&\n  replicas: $1/" > web/app.yaml; release "$2"; }
catalog; mkdir web; publish 1 v1.0.0; publish 2 v1.0.1
team; quietly get "$URL/web@v1.0.0" web; sed -i 's/replicas: 1/replicas: 5/' web/app.yaml; save get
if trigger; then value=ten; else value=10; fi
page apply $value web@v1.0.1 || { cat "$W/out"; die "the page"; }
grep -Eq 'replicas: [0-9]+$' web/app.yaml || fault "the file has$(grep replicas web/app.yaml)"
trigger || grep -q 'replicas: 10' web/app.yaml || die "the answer was not applied"
exit 0
