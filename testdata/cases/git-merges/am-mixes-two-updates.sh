#!/bin/bash
# A user expects: if a mailed update meets a later one, the files match the lock, or something warns that they may not.
# v1.1.0 has a resource that v1.2.0 dropped again. The control brings the same commit with cherry-pick.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; map first 'a: b' > app/deploy/first.yaml; release v1.0.0
map trial 'c: d' > app/deploy/trial.yaml; release v1.1.0
rm app/deploy/trial.yaml; map last 'e: f' > app/deploy/last.yaml; release v1.2.0
get_with_driver v1.0.0
git switch -qc other; quietly update app@v1.1.0 --commit; git format-patch -q -1 -o "$W/patches" || die patch
git switch -q main; quietly update app@v1.2.0 --commit
if trigger; then
  record git am -3 "$W"/patches/* && die "no conflict"
  git checkout -q --ours app/Kptfile && git add app/Kptfile || die checkout
  must resolve; says 'warning: unchecked-merge'
  git am --continue > "$W/out" 2>&1 || fault "the hook blocked the patch"
  says 'warning: unchecked-merge'; says 'run `pkgupdate check app --fix`'
  must check app --fix
else
  record git cherry-pick other; must resolve
fi
updated app v1.2.0; has app/last.yaml last
[ ! -e app/trial.yaml ] || fault "v1.1.0's resource stays under the lock of v1.2.0"
