#!/bin/bash
# A user expects: if they commit in another terminal while the hook of update --commit runs, the package's files and
# index entries equal HEAD afterwards, whichever commit has the update. Refusing either commit is right too.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
catalog; mkdir web queue; for p in web queue; do workload Deployment $p > $p/app.yaml; done; release v1.0.0
sed -i s/:1.0.0/:1.0.1/ web/app.yaml queue/app.yaml; release v1.0.1
team; quietly get "$URL/web@v1.0.0" web; quietly get "$URL/queue@v1.0.0" queue; echo one > notes.txt; save get

hook '[ -e "$W/first" ] && exit 0; touch "$W/first"; await "$W/go"'
record $PKG update web@v1.0.1 --commit &
await "$W/first" || die "no hook ran"
trigger && { echo two > notes.txt; record git commit -q -a -m 'Edit the notes'; }
touch "$W/go"; wait
[ -z "$(git status --porcelain web)" ] || fault "HEAD has the update, and its reversal is staged: $(git status --porcelain | xargs)"
exit 0
