#!/bin/bash
# A user expects: an edit that they save while the hook of update --commit runs survives that hook's refusal, also if
# the update wrote that file. A copy that the output names is right too, as for the package's other files.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
catalog; mkdir web queue; for p in web queue; do workload Deployment $p > $p/app.yaml; done; release v1.0.0
sed -i s/:1.0.0/:1.0.1/ web/app.yaml queue/app.yaml; release v1.0.1
team; quietly get "$URL/web@v1.0.0" web; quietly get "$URL/queue@v1.0.0" queue; echo one > notes.txt; save get

echo 'Notes' > web/README.md; save notes
hook 'touch "$W/first"; await "$W/go"; exit 1'
record $PKG update web@v1.0.1 --commit &
await "$W/first" || die "no hook ran"
if trigger; then file=web/app.yaml; else file=web/README.md; fi
echo '# ask the night shift first' >> $file; touch "$W/go"; wait
grep -rq 'ask the night shift' "$W" || git log --all --reflog -p | grep -q 'ask the night shift' || fault "the edit of $file is nowhere"
exit 0
