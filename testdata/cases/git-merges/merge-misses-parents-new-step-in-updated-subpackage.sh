#!/bin/bash
# A user expects: `render-pending` if one branch changes a parent's pipeline, and the other one
# updates only a subpackage. That holds in both directions of the merge.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
map web 'level: info' > app/deploy/web.yaml; release v1.0.0
map cache 'level: info' > app/deploy/cache.yaml; release v1.0.1
team_with_driver; mkdir site
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: site\n' > site/Kptfile
quietly get $U/app.git/deploy@v1.0.0 site/app; save get
git switch -qc ben; must update site/app@v1.0.1 --commit; git switch -q main
map own 'level: info' > site/own.yaml
trigger && cat >> site/Kptfile <<'END'
pipeline:
  mutators:
    - image: gcr.io/kpt-fn/set-labels:v0.1.5
      configMap:
        team: blue
END
quietly render site; save label
for direction in 'main ben' 'ben main'; do
  set -- $direction
  git switch -q --detach "$1"
  git merge --no-edit "$2" > "$W/out" 2>&1 || fault "the merge stops"
  if ! trigger; then
    ! grep -q render-pending "$W/out" || fault "a needless warning"
    continue
  fi
  [ "$(grep -c 'cache.yaml.*render-pending\|render-pending.*cache.yaml' "$W/out")" = 1 ] || fault "not one warning"
  says 'pkgupdate render site`'
done
