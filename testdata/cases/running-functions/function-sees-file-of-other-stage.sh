#!/bin/bash
# A user expects: a file that prod deleted counts as deleted, although staging has the same package with that file.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
map web 'v: a' > app/deploy/web.yaml; map demo 'v: a' > app/deploy/demo.yaml; release v1.0.0
sed -i 's/v: a/v: b/' app/deploy/*.yaml; release v1.0.1
team; mkdir staging prod; must get $U@v1.0.0 staging/app; must get $U@v1.0.0 prod/app; rm prod/app/demo.yaml; save get
kpt fn eval prod/app --exec "$PKG fn" --truncate-output=false -- ref=v1.0.1 > "$W/out" 2>&1 || die kpt
clean || { grep pending prod/app/Kptfile; fault "a review for demo.yaml, which only staging has"; }
exit 0
