#!/bin/bash
# What must hold: an update of a forked subchart moves no other dependency of its parent, although a range admits
# a newer release. The parent's own version stays too. `helm dependency update` would move that dependency.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/parent-charts.sh"
need helm
serve_repository
upstream; rmdir app/deploy; cd app; for v in 1.4.0 1.4.1; do chart relay $v; chart cache $v; release v$v; done
git checkout -q v1.4.0; publish cache
cd "$W"; team; echo '*.tgz' > .gitignore; quietly get "$U/app.git/relay@v1.4.0" mail/vendor/relay
parent mail; dependency mail relay 1.4.0 file://vendor/relay
dependency mail cache 1.x "$CHARTS"; lock mail; rm -r mail/charts; save fork
(cd "$W/app" && git checkout -q main && publish cache) || die publish
run update mail/vendor/relay@v1.4.1 || fault "the update fails"
grep -A2 'name: cache' mail/Chart.lock | grep -q 'version: 1.4.0' || fault "the lock has a different cache"
grep -q '^version: 0.1.0' mail/Chart.yaml || fault "the parent's version changed, although nothing waits for it"
clean || exit 0
[ "$(deploys mail | grep -c -e cache:1.4.0 -e relay:1.4.1)" = 2 ] || fault "clean, but the parent does not deploy the right versions"
exit 0
