#!/bin/bash
# A user expects: the parent's exact pin and its Chart.lock follow a forked subchart, in the update's own commit.
# That needs no network, although the parent also has a remote dependency. A revert of the commit builds too.
# CONTROL=1 leaves out the trigger: the parent accepts any version, and has no lock.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/parent-charts.sh"
need helm
serve_repository
upstream; rmdir app/deploy; cd app; for v in 1.4.0 1.4.1; do chart relay $v; chart cache $v; release v$v; done
publish cache
cd "$W"; team; echo '*.tgz' > .gitignore; quietly get "$U/app.git/relay@v1.4.0" mail/vendor/relay
wanted='">=0.0.0"'; trigger && wanted=1.4.0
parent mail; dependency mail cache '">=1.0.0 <2.0.0"' "$CHARTS"; dependency mail relay "$wanted" file://vendor/relay; echo '  condition: relay.enabled' >> mail/Chart.yaml
trigger && lock mail; save fork; requests=$(wc -l < "$W/server.log")
run update mail/vendor/relay@v1.4.1 --commit || fault "the update fails"
clean || fault "a needless stop"
[ "$(wc -l < "$W/server.log")" = "$requests" ] || fault "the update asked the chart repository"
[ -z "$(git status --porcelain)" ] || fault "the commit lacks a file"
deploys mail | grep -q relay:1.4.1 || fault "the parent does not deploy the release"
record git revert --no-edit HEAD; deploys mail | grep -q relay:1.4.0 || fault "the parent does not build after a revert"
exit 0
