#!/bin/bash
# A user expects: the pull request's text still shows both sides of a collision about a number, a quantity or an image, and
# upstream's new text.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
app() { workload_at Deployment shop $1 | sed "s/^spec:/&\n  replicas: $2/"; args "--mode=$4"; printf '        resources:\n          limits:\n            memory: %s\n' $3; }
catalog; mkdir shop; app 1.0.0 1 128Mi plain > shop/app.yaml; release v1.0.0; app 1.0.1 2 256Mi streaming > shop/app.yaml; release v1.0.1
team; quietly get "$URL/shop@v1.0.0" shop; sed -i 's/replicas: 1/replicas: 37/; s/128Mi/1536Mi/; s/shop:1.0.0/shop:0.9.4-patched/' shop/app.yaml; save ours
$PKG update shop@v1.0.1 --dry-run --format markdown > "$W/out" 2>&1 < /dev/null || fault "no report"
for value in '`37`' 1536Mi 0.9.4-patched 256Mi streaming; do grep -q -F -e "$value" "$W/out" || fault "$value is not shown"; done
exit 0
