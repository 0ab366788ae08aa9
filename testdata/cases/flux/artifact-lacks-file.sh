#!/bin/bash
# A user expects: an update is not clean if it makes a kustomization list a file that .sourceignore keeps out
# of the artifact. Flux fails: no such file or directory.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/flux/helpers.bash"
upstream; web 1.0.0 > web.yaml; list web.yaml > kustomization.yaml; release v1.0.0
mkdir tests; printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: probe}\n' > tests/account.yaml
web 1.0.1 > web.yaml; list web.yaml tests/account.yaml > kustomization.yaml; release v1.0.1
fetch; flux ./apps/web > clusters/web.yaml; trigger && echo tests/ > .sourceignore
PKGUPDATE_VERDICT=strict update
clean && [ -f .sourceignore ] && fault 'clean under the strict verdict, but Flux cannot read tests/account.yaml'
exit 0
