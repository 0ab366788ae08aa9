#!/bin/bash
# Upstream moves all fields of a map one level down. The team's added field stays at the old level,
# where nothing reads it. Git conflicts, so the update must not be clean.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
pool() { printf 'apiVersion: example.org/%s\nkind: Pool\nmetadata:\n  name: p\nspec:\n' $1; shift; printf '  %s\n' "$@"; }
pool v1 'size: 1' 'disk: ssd' 'zone: a' > app/deploy/pool.yaml; release v1.0.0
pool v1 'template:' '  size: 1' '  disk: ssd' '  zone: a' > app/deploy/pool.yaml; release v1.0.1
get v1.0.0
trigger && sed -i 's/  disk: ssd/&\n  encrypted: true/' app/pool.yaml
save edit
git -C ../app show v1.0.0:deploy/pool.yaml > $W/original
trigger && git merge-file -p app/pool.yaml $W/original ../app/deploy/pool.yaml > /dev/null && die "Git merges this"
must update app@v1.0.1
needs_review collision
has app/pool.yaml '^    disk: ssd'
trigger && says 'to `spec.template`' && has app/pool.yaml '^  encrypted: true'
exit 0
