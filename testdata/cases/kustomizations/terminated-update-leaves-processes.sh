#!/bin/bash
# A user expects: when a job's runner sends SIGTERM to update --all during a slow build, no process of the
# update goes on.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
catalog; mkdir shop; printf 'resources:\n- web.yaml\n' > shop/kustomization.yaml
workload Deployment web > shop/web.yaml; release v1.0.0; sed -i 's/web:1.0.0/web:1.0.1/' shop/web.yaml; release v1.0.1
team; for p in a b c; do quietly get "$URL/shop@v1.0.0" $p; done; save get
mkdir "$W/bin"; printf '#!/bin/sh\necho $$ >> "%s/pids"\n[ -n "${CONTROL:-}" ] && exit 1\nexec sleep 15\n' "$W" > "$W/bin/kustomize"; chmod +x "$W/bin/kustomize"
PATH=$W/bin:$PATH $PKG update --all @v1.0.1 > "$W/out" 2>&1 < /dev/null & update=$!
for _ in $(seq 150); do [ -s "$W/pids" ] && break; sleep 0.1; done; [ -s "$W/pids" ] || die "no build started"
trigger && { sleep 1; kill -TERM $update; }
wait $update; sleep 2; left=
for pid in $(cat "$W/pids"); do ps -o stat=,args= -p "$pid" | grep -q '^[^Z]* sleep 15' && { left="$left $pid"; kill "$pid"; }; done
[ -z "$left" ] || fault "builds still run after the update has ended:$left"
exit 0
