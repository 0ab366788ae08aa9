#!/bin/bash
# A user expects: `get` says so if its result stops the Flux Kustomization that deploys the parent folder. Two packages
# have the same package-context.yaml. Flux fails: may not add resource with an already registered id.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/flux/helpers.bash"
upstream; web 1.0.0 > web.yaml; mkdir ../db; conf > ../db/conf.yaml; release v1.0.0
cd "$W"; team_with_driver; mkdir clusters; flux ./apps > clusters/web.yaml
quietly get https://git.example.com/acme/up.git/web@v1.0.0 apps/web --for-deployment; save start
trigger && flag=--for-deployment || flag=
record $PKG get https://git.example.com/acme/up.git/db@v1.0.0 apps/db $flag || fault "the command failed"
[ -f apps/db/package-context.yaml ] && ! grep -qi -e flux -e build-failed -e sourceignore "$W/out" && fault 'Flux no longer builds apps, and nothing says so'
exit 0
