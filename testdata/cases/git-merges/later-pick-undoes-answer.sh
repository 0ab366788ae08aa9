#!/bin/bash
# A user expects: a value rejected at the first stop of a rebase or pick does not return at the second. ROUTE: cherry-pick or rebase.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
map web 'memory: 2Gi' 'version: a' > app/deploy/web.yaml; release v1.0.0
map web 'memory: 4Gi' 'version: b' > app/deploy/web.yaml; release v1.1.0
map web 'memory: 4Gi' 'version: c' > app/deploy/web.yaml; release v1.2.0
get_with_driver v1.0.0
git branch ann; quietly update app@v1.1.0 --commit; git switch -q ann
sed -i s/2Gi/3Gi/ app/web.yaml; echo note > notes; save memory
trigger && quietly update app@v1.2.0 ${HOW:---keep-local} --commit
route=${ROUTE:-cherry-pick}
if [ $route = rebase ]; then key=u; record git rebase main; else key=l; git switch -q main; record git cherry-pick ..ann; fi
for stop in 1 2; do
  echo $key | script -qec "$PKG resolve" /dev/null >> "$W/out"
  record git $route --continue && break
done
committed app/web.yaml 4Gi
! trigger || update_committed app v1.2.0
