#!/bin/bash
# What must hold: under the standard verdict, a minor release stays `clean` if its notes announce only features, fixes
# and the removal of something that the copy does not use.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commands.sh"
publish() { workload Deployment relay | sed "s/:1.0.0/:$1/" > relay/app.yaml; release "v$1"; }
catalog; mkdir relay; old='## v1.4.0\n\n### Breaking changes\n\n- The old queue format is gone.\n'; printf "# Changelog\n\n$old" > CHANGELOG.md; publish 1.4.0
printf "# Changelog\n\n## v1.5.0\n\n### Features\n\n- Add a metric for bounces.\n\n### Removed\n\n- Removed the experimental \`--trace-smtp\` flag.\n\n### Fixes\n\n- Fix a leak.\n\n$old" > CHANGELOG.md; publish 1.5.0
team; quietly get "$URL/relay@v1.4.0" relay; save get
record $PKG update relay@v1.5.0 --fail-on-review || fault "a harmless release stops"
exit 0
