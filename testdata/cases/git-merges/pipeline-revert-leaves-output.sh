#!/bin/bash
# A user expects: if a change of the pipeline is undone after an update, and upstream's new resource stays in the
# other namespace, Git's output, the commit or `check` says so, as after a merge or rebase.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; map web 'a: b' > app/deploy/web.yaml; release v1; trigger && map cache 'a: b' > app/deploy/cache.yaml; map web 'a: c' > app/deploy/web.yaml; release v2; get_with_driver v1
printf 'pipeline:\n  mutators:\n    - image: gcr.io/kpt-fn/set-namespace:v0.4.1\n      configMap:\n        namespace: old\n' >> app/Kptfile
render() { $PKG render app > "$W/log" 2>&1 || die render; }
update() { $PKG update app@v2 --render --commit > "$W/log" 2>&1 || die update; }
move() { sed -i 's/namespace: old/namespace: new/' app/Kptfile; render; }
render; save render
move; save move; update; record git revert --no-edit HEAD~1 || die revert; stray=new
record $PKG check
! git grep -q "namespace: $stray" HEAD -- app || grep -q render "$W/out" || fault "cache.yaml stays in the namespace $stray, and nothing says so"
