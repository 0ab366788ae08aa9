#!/bin/bash
# A user expects: when an editor or a job's runner sends SIGINT to update --commit alone, during its hook and beside
# other staged work, Git's index is not left locked, and the package equals HEAD.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
catalog; mkdir web queue; for p in web queue; do workload Deployment $p > $p/app.yaml; done; release v1.0.0
sed -i s/:1.0.0/:1.0.1/ web/app.yaml queue/app.yaml; release v1.0.1
team; quietly get "$URL/web@v1.0.0" web; quietly get "$URL/queue@v1.0.0" queue; echo one > notes.txt; save get

hook 'touch "$W/first"; for _ in $(seq 50); do [ -e "$W/go" ] || sleep 0.1; done'
echo two > notes.txt; git add notes.txt
set -m; $PKG update web@v1.0.1 --commit > "$W/out" 2>&1 < /dev/null & update=$!; set +m
await "$W/first" || die "no hook ran"
if trigger; then kill -INT $update; else kill -INT -- -$update; fi
wait $update; touch "$W/go"; sleep 1
[ ! -e .git/index.lock ] || fault "index.lock is left, and the index has: $(git status --porcelain web | xargs)"
[ -z "$(git status --porcelain web)" ] || fault "the package differs from HEAD"
exit 0
