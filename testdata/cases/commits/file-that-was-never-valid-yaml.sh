#!/bin/bash
# A user expects: `--commit` takes an update of a manifest that is not valid YAML before or after it, because the team's deployment fills it in first.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
app() { workload_at Deployment web $1; printf '        env:\n        - name: ZONE\n          value: @ZONE@\n'; }
catalog; mkdir shop; app 1.0.0 > shop/web.yaml; workload_at Deployment db > shop/db.yaml; release v1.0.0; app 1.0.1 > shop/web.yaml; release v1.0.1
team; quietly get "$URL/shop@v1.0.0" shop; save start
record $PKG update shop@v1.0.1 --commit || fault "the update exits $?"
git show HEAD:shop/web.yaml | grep -q web:1.0.1 || fault "the update is not committed"
exit 0
