#!/bin/bash
# A user expects: two runs of update --commit for different packages, in a repository with a slow hook, give
# one commit for each package, or one of them is refused and leaves no trace.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
catalog; mkdir web queue; for p in web queue; do workload Deployment $p > $p/app.yaml; done; release v1.0.0
sed -i s/:1.0.0/:1.0.1/ web/app.yaml queue/app.yaml; release v1.0.1
team; quietly get "$URL/web@v1.0.0" web; quietly get "$URL/queue@v1.0.0" queue; echo one > notes.txt; save get
# The first hook lasts two seconds or until the second has started, and the second until the first update has ended.
hook 'if mkdir "$W/first" 2> /dev/null; then AWAIT=20 await "$W/second"; else touch "$W/second"; await "$W/done"; fi; exit 0'
trigger || touch "$W/second"
{ record $PKG update web@v1.0.1 --commit; touch "$W/done"; } &
await "$W/first" || await "$W/first" || die "no hook ran"
trigger || wait
record $PKG update queue@v1.0.1 --commit; status=$?; wait
[ $status != 0 ] && git show HEAD:queue/app.yaml | grep -q 1.0.1 && fault "the update of queue failed, but is in the commit of web"
[ -z "$(git status --porcelain)" ] || fault "the files or the index differ from the last commit"
exit 0
