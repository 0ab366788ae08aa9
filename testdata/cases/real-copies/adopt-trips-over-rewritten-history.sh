#!/bin/bash
# A user expects: adopt gives the same result with an old cache as with an empty one. After an earlier
# command filled the cache, upstream rewrote its history to purge a file, and withdrew two releases.
# CONTROL=1 empties the cache.
. "$(dirname "$0")/../prelude.sh" || exit 2
publish() {
  cd "$W"; rm -rf app app.git; upstream; rmdir app/deploy; cd app; mkdir meter; echo "$1" > notes.txt
  for patch in $2; do
    workload Deployment meter | sed "s/:1.0.0/:1.0.$patch/" > meter/app.yaml
    when="$((1700000000 + patch * 86400)) +0000"; GIT_AUTHOR_DATE=$when GIT_COMMITTER_DATE=$when release v1.0.$patch
  done
}
publish "by mistake" "0 1 2 3"
cd "$W"; team; quietly get "$U/app.git/meter@v1.0.0" first; save first; quietly outdated
publish purged "0 1"
cd "$W/team"; rm -r first; mkdir meter; workload Deployment meter | sed 's/:1.0.0/:1.0.1/; s/^spec:/&\n  replicas: 3/' > meter/app.yaml; save copy
trigger || rm -rf "$W/cache"
run adopt meter "$U/app.git/meter" || fault "adopt fails"
grep -q "$(git -C "$W/app" rev-parse v1.0.1)" meter/Kptfile || fault "the base is not upstream's v1.0.1"
exit 0
