#!/bin/bash
# What must hold: a hook that corrects spelling in every staged file leaves a package that can still be updated.
# The first update may be committed or refused.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
generate() { settings "$1"; [ "$1" = 2 ] || printf '  # we recieve mail here\n  port: "25"\n'; }
for n in 2 3 4; do generate $n > "$W/$n.yaml"; done
team; quietly get --from "$W/2.yaml" web@v1.0.0; save start
fixer 'git diff --cached --name-only | xargs sed -i s/recieve/receive/'
record $PKG update web@v1.0.1 --from "$W/3.yaml" --commit
record $PKG update web@v1.0.2 --from "$W/4.yaml" --dry-run || fault "the package can no longer be updated"
exit 0
