#!/bin/bash
# A user expects: upstream adds a script with ${NAME} to a folder that Flux deploys with postBuild, and the
# update is not clean. Flux 2.9 fails the whole Kustomization (variable not set); without its strict mode it deploys `rm -rf "/"*`.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/flux/helpers.bash"
upstream; web 1.0.0 > web.yaml; conf > conf.yaml; release v1.0.0
trigger && dir='${CACHE_DIR}' || dir='$CACHE_DIR'
web 1.0.1 > web.yaml; printf '  clean.sh: |\n    rm -rf "%s/"*\n' "$dir" >> conf.yaml; release v1.0.1
fetch; flux ./apps/web 'postBuild: {substitute: {DOMAIN: example.org}}' > clusters/web.yaml
PKGUPDATE_VERDICT=strict update
clean && grep -qF '${CACHE_DIR}' apps/web/conf.yaml && fault 'clean under the strict verdict, but Flux fails on ${CACHE_DIR}, or empties it'
exit 0
