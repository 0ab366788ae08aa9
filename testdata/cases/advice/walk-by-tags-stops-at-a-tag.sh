#!/bin/bash
# A user expects: a walk by tags calls each step by its tag, also where it stops and when it is resumed.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
web() { map web "size: $1" "color: $2" > "$W/app/deploy/web.yaml"; }
bump() { (cd "$W/app" && save "Bump the version" && git tag "$1") || die "release $1"; }
web small blue; bump v1.0.0; web large blue; bump v1.1.0; web large green; bump v1.2.0
get v1.0.0; sed -i s/blue/red/ app/web.yaml; save red
run update app@v1.2.0 --walk=tags --on-conflict fail
says 'the walk stopped before v1.2.0: 1 collision'; says 'merged +v1.1.0'
must update app --continue --on-conflict local
[ "$(git log -2 --format=%s | xargs)" = "Update app to v1.2.0 Update app to v1.1.0" ] || fault "the commits lack their tags"
exit 0
