#!/bin/bash
# A user expects: `@latest`, which adopt advises, never downgrades (docs/cli.md), even if upstream has an old branch called latest.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
deployment() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  template:\n    spec:\n      containers:\n        - name: main\n          image: acme/%s:%s\n' "$1" "$1" "$2"; }
month() { export GIT_AUTHOR_DATE=2025-$1-01T12:00:00Z GIT_COMMITTER_DATE=2025-$1-01T12:00:00Z; }
catalog; mkdir web; month 01; deployment web 1.0.0 > web/web.yaml; release v1.0.0
if trigger; then git branch latest; fi
month 02; deployment web 1.1.0 > web/web.yaml; save "Next version"
month 03; deployment web 1.2.0 > web/web.yaml; save "One more"
team; month 04; mkdir web; deployment web 1.1.0 > web/web.yaml; save copy
must adopt web $URL/web; save track
must update web@latest
! grep -q 'web:1.0.0' web/web.yaml || fault "@latest took the copy from 1.1.0 back to 1.0.0"
exit 0
