#!/bin/bash
# A user expects: to hear that Flux rejects or empties a package's text, from `get` and from `check --build`.
# Here a Kustomization with postBuild already deploys the folder that a branch fetches a package into.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/flux/helpers.bash"
trigger && dir='${CACHE_DIR}' || dir='$CACHE_DIR'
upstream; web 1.0.0 > web.yaml; { conf; printf '  clean.sh: rm -rf "%s/"*\n' "$dir"; } > conf.yaml; release v1.0.0
cd "$W"; team_with_driver; mkdir apps clusters; web 1.0.0 other > apps/other.yaml
flux ./apps 'postBuild: {substitute: {DOMAIN: example.org}}' > clusters/web.yaml; save start
git switch -qc add-web || die branch
record $PKG get https://git.example.com/acme/up.git/web@v1.0.0 apps/web || fault 'get failed'
save fetch; record $PKG check --build || fault 'check --build failed'
trigger && notes=2 || notes=0
[ "$(grep -c CACHE_DIR "$W/out")" = $notes ] || fault "expected $notes notes about CACHE_DIR"
exit 0
