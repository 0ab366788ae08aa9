#!/bin/bash
# What must hold: an update changes no other value of a parent chart, and does not make a refused lock valid.
# In one case a YAML anchor shares the pin with a sibling. In the other, somebody edited that sibling without renewing the lock.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/parent-charts.sh"
need helm
upstream; rmdir app/deploy; cd app; for v in 1.4.0 1.4.1; do chart relay $v; chart cache $v; release v$v; done
cd "$W"; team; echo '*.tgz' > .gitignore; quietly get "$U/app.git/relay@v1.4.0" mail/vendor/relay
quietly get "$U/app.git/cache@v1.4.0" mail/vendor/cache; save forks
start() { cd "$W" && rm -rf team && cp -a start team && cd team || die start; }
cp -a "$W/team" "$W/start"
start; parent mail; dependency mail relay '&both 1.4.0' file://vendor/relay; dependency mail cache '*both' file://vendor/cache; save anchor
run update mail/vendor/relay@v1.4.1 || fault "the update fails"
helm dependency list mail 2> /dev/null | grep -Eq '^cache\s+1.4.0' || fault "the sibling's pin changed"
! clean || deploys mail | grep -q relay:1.4.1 || fault "clean, but the parent does not build"

start; parent mail; dependency mail relay 1.4.0 file://vendor/relay; dependency mail cache 1.4.0 file://vendor/cache; lock mail
sed -i '/name: cache/{n;s/1.4.0/2.0.0/}' mail/Chart.yaml; save stale; run update mail/vendor/relay@v1.4.1 || fault "the update fails"
clean && fault "clean, although the lock does not fit"
git diff --quiet mail/Chart.lock || fault "a lock that Helm refused got a new digest"
exit 0
