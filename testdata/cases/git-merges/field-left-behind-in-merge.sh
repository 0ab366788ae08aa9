#!/bin/bash
# One branch moves a chart's values into a new map, and the other adds a value at the old level.
# A user expects: the merge conflicts, whichever branch is checked out.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
map web 'size: small' > app/deploy/web.yaml
printf 'size: 1\ndisk: ssd\nzone: a\n' > app/deploy/values.yaml
release v1.0.0
get_with_driver v1.0.0
git checkout -qb moved
printf 'pool:\n  size: 1\n  disk: ssd\n  zone: a\n' > app/values.yaml; save move
git checkout -qb added main
trigger && sed -i 's/^disk.*/&\nencrypted: true/' app/values.yaml
save add
for pair in 'moved added' 'added moved'; do
  set -- $pair
  git checkout -q --detach $1
  if record git merge $2; then
    trigger && fault "merging $2 into $1 is clean"
  else
    trigger || fault "merging $2 into $1 conflicts"
    has app/values.yaml '^<<<<<<<'
    has app/values.yaml '^encrypted: true'
    says 'moved the fields beside it to `pool`'
    git merge --abort
  fi
done
exit 0
