#!/bin/bash
# A user expects: what they stage in another terminal, while the hook of update --commit runs, is still staged
# after that hook has refused the commit, as it is with git commit. Refusing the git add is right too.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
catalog; mkdir web queue; for p in web queue; do workload Deployment $p > $p/app.yaml; done; release v1.0.0
sed -i s/:1.0.0/:1.0.1/ web/app.yaml queue/app.yaml; release v1.0.1
team; quietly get "$URL/web@v1.0.0" web; quietly get "$URL/queue@v1.0.0" queue; echo one > notes.txt; save get
hook 'touch "$W/first"; await "$W/second"; exit 1'
trigger || { echo two > notes.txt; git add notes.txt; echo three > notes.txt; touch "$W/second"; }
record $PKG update web@v1.0.1 --commit &
await "$W/first" || await "$W/first" || die "no hook ran"
if trigger; then echo two > notes.txt; git add notes.txt 2> /dev/null; added=$?; echo three > notes.txt; touch "$W/second"; fi
wait
[ "${added:-0}" != 0 ] || [ "$(git show :notes.txt)" = two ] || fault "the staged version of notes.txt is gone"
exit 0
