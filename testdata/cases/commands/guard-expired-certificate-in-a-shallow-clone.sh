#!/bin/bash
# What must hold: a scheduled `check --fail-on-warning` in a clone of depth 1 fails for the team's certificate, which was
# valid when they committed it. The clone's only commit is newer than the expiry.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commands.sh"
export GIT_AUTHOR_DATE=2020-06-01T12:00:00Z GIT_COMMITTER_DATE=2020-06-01T12:00:00Z # it was valid then
catalog; mkdir gate; webhook Cg== > gate/webhook.yaml; release v1.0.0
team; quietly get "$URL/gate@v1.0.0" gate; save get; sed -i "s|Cg==|$expired|" gate/webhook.yaml; save "our own authority"
unset GIT_AUTHOR_DATE GIT_COMMITTER_DATE; echo later > notes.txt; save later
git clone -q --depth 1 "file://$W/team" "$W/job" && cd "$W/job" || die clone
record $PKG check --fail-on-warning && fault "the team's expired certificate passes"
grep -q caBundle "$W/out" || fault "the field is not named"
exit 0
