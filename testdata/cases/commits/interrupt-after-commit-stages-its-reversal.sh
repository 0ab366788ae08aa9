#!/bin/bash
# A user expects: Ctrl-C during a slow post-commit hook, such as one that pushes, leaves the files and the index
# equal to HEAD, as with git commit. Keeping the commit is right, and so is removing it.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
catalog; mkdir web queue; for p in web queue; do workload Deployment $p > $p/app.yaml; done; release v1.0.0
sed -i s/:1.0.0/:1.0.1/ web/app.yaml queue/app.yaml; release v1.0.1
team; quietly get "$URL/web@v1.0.0" web; quietly get "$URL/queue@v1.0.0" queue; echo one > notes.txt; save get

hook 'touch "$W/committed"; await "$W/go"'; mv .git/hooks/{pre,post}-commit
trigger || touch "$W/go"
set -m; $PKG update web@v1.0.1 --commit > "$W/out" 2>&1 < /dev/null & update=$!; set +m
await "$W/committed" || die "no hook ran"
trigger && kill -INT -- -$update
wait $update; touch "$W/go"
[ -z "$(git status --porcelain)" ] || fault "HEAD is '$(git log -1 --format=%s)', and the next commit would revert it: $(git status --porcelain | xargs)"
exit 0
