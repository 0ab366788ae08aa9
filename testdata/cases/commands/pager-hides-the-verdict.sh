#!/bin/bash
# A user expects: in a terminal of 24 lines, the verdict of a long update can be seen without scrolling: on the
# pager's first screen, or after leaving it. The stand-in pager shows one screen and quits, like `less` and `q`.
# CONTROL=1 leaves out the trigger: the pager.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commands.sh"
command -v script > /dev/null || die "no script command"
publish() { for n in $(seq 10 39); do workload Deployment "web-$n" | sed "s/^spec:/&\n  replicas: $1$n/" > "web/$n.yaml"; done; }
catalog; mkdir web; publish 1; release v1.0.0; publish 2; release v1.0.1
team; quietly get "$URL/web@v1.0.0" web; sed -i 's/replicas: 1/replicas: 7/' web/*.yaml; save get
printf '#!/bin/sh\nsed -n 1,23p\n' > "$W/pager"; chmod +x "$W/pager"
trigger && export PKGUPDATE_PAGER=$W/pager
env -u CI TERM=xterm LINES=24 COLUMNS=100 script -qec "$PKG update web@v1.0.1" /dev/null > "$W/out" 2>&1 < /dev/null
grep -q v1.0.1 web/Kptfile || die "no update"
[ "$(wc -l < "$W/out")" -gt 22 ] || exit 0
grep -qi 'review' "$W/out" || fault "the update is written and needs a review, but the terminal never says so"
exit 0
