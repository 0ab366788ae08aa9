#!/bin/bash
# A user expects: a report shows a port after `-p`, also of redis-cli, a path after `mkdir -p` and `cp -a`, and a file that a configMapGenerator reads.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
app() { workload_at Deployment cache; args -p "\"$1\""; printf '        command: [sh, -c, "mkdir -p /data/%s && cp -a /seed/%s /data"]\n        livenessProbe:\n          exec:\n            command: [sh, -c, "redis-cli -p %s ping"]\n' $2 $3 $4; }
catalog; mkdir cache; { lists app.yaml; printf 'configMapGenerator:\n- name: motd\n  files: [motd.txt]\nsecretGenerator:\n- name: db\n  files: [db.txt]\n'; } > cache/kustomization.yaml; echo change-me > cache/db.txt
app 80 a b 6379 > cache/app.yaml; echo hello > cache/motd.txt; release v1.0.0
app 9090 c d 6380 > cache/app.yaml; echo welcome > cache/motd.txt; release v1.0.1
team; quietly get "$URL/cache@v1.0.0" cache; app 8080 shard7x2 Batch42Q 7001 > cache/app.yaml; echo Greetings2u > cache/motd.txt; save start
record $PKG update cache@v1.0.1 --dry-run --format details || fault "the update exits $?"
for text in 8080 9090 shard7x2 Batch42Q 7001 Greetings2u; do grep -q $text "$W/out" || fault "the report hides $text"; done
exit 0
