#!/bin/bash
# What must hold: `check --fail-on-warning` fails for an expired certificate that the team put in a caBundle, also in
# a clone that has no cache and cannot reach upstream.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commands.sh"
export GIT_AUTHOR_DATE=2020-06-01T12:00:00Z GIT_COMMITTER_DATE=2020-06-01T12:00:00Z # it was valid then
catalog; mkdir gate; webhook Cg== > gate/webhook.yaml; release v1.0.0
team; quietly get "$URL/gate@v1.0.0" gate; save get; sed -i "s|Cg==|$expired|" gate/webhook.yaml; save "our own authority"
record $PKG check --fail-on-warning && fault "the team's expired certificate passes"
rm -rf "$W/cache" "$W/catalog.git"
record $PKG check --fail-on-warning && fault "without upstream, it passes"
grep -q caBundle "$W/out" || fault "the field is not named"
exit 0
