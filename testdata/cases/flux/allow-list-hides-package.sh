#!/bin/bash
# A user expects: with the .sourceignore `/*`, `!/apps/web`, Flux deploys apps/web (Git would ignore it), so a
# patch that loses its target gets a warning. Flux builds 3 replicas before, and 1 after.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/flux/helpers.bash"
upstream; web 1.0.0 > web.yaml; conf > conf.yaml; release v1.0.0; web 1.0.0 site > web.yaml; release v1.0.1
fetch; flux ./apps/web "$PATCH" > clusters/web.yaml
trigger && keep=/apps/web || keep=/apps; printf '/*\n!/clusters\n!%s\n' $keep > .sourceignore
update
grep -q stale-override "$W/out" || fault 'the patch lost its target, and nothing says so'
exit 0
