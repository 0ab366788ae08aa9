#!/bin/bash
# What must hold: although all three sides are numbers, the review page takes a name for a targetPort, and a text for
# a chart's value or a quantity.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commands.sh"
# page apply|save VALUE TARGET: answer the first collision with VALUE, if there is one, and press the button.
service() { printf 'apiVersion: v1\nkind: Service\nmetadata:\n  name: web\nspec:\n  ports:\n  - port: 80\n    targetPort: %s\n' "$1"; }
limit() { workload Deployment web; printf '        resources:\n          limits:\n            cpu: %s\n' "$1"; }
setting() { printf 'worker:\n  threads: %s\n' "$1"; }
publish() { service $1 > service/app.yaml; limit $1 > limit/app.yaml; setting $1 > setting/values.yaml; release "$2"; }
catalog; mkdir service limit setting; publish 11 v1.0.0; publish 12 v1.0.1
team; for p in service limit setting; do quietly get "$URL/$p@v1.0.0" $p; done; sed -i 's/: 11$/: 15/' */*.yaml; save get
for answer in service:http limit:500m setting:auto; do
  page apply ${answer#*:} ${answer%:*}@v1.0.1; grep -q ": ${answer#*:}" ${answer%:*}/*.yaml || fault "$answer is refused"; save answer
done
exit 0
