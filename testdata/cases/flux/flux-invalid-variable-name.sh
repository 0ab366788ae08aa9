#!/bin/bash
# A user expects: an update is not clean if it adds a key that is no valid variable name to a ConfigMap
# in `substituteFrom`. Flux then fails the whole Kustomization, even if nothing uses that key.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/flux/helpers.bash"
trigger && key=log.level || key=LOG_LEVEL
upstream; web 1.0.0 > web.yaml; conf > conf.yaml; release v1.0.0
echo "  $key: info" >> conf.yaml; release v1.0.1
fetch; flux ./apps/web 'targetNamespace: flux-system' 'postBuild: {substituteFrom: [{kind: ConfigMap, name: conf}]}' > clusters/web.yaml
PKGUPDATE_VERDICT=strict update
grep -q "$key" apps/web/conf.yaml || fault "upstream's new key is missing"
trigger && clean && fault "Flux rejects the name $key, but the update is clean"
exit 0
