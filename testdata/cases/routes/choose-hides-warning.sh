#!/bin/bash
# A user expects: `choose` warns of what its answer breaks, as `update` does with the same option.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; deployment web web:1 > app/deploy/web.yaml; map site 'key: a' > app/deploy/site.yaml; release v1.0.0
rm app/deploy/site.yaml; release v1.0.1
get v1.0.0; sed -i 's/key: a/key: ours/' app/site.yaml
echo '          envFrom: [{configMapRef: {name: site}}]' >> app/web.yaml; save edit
must update app@v1.0.1
must choose app --on-conflict upstream -o json
says dangling-reference
exit 0
