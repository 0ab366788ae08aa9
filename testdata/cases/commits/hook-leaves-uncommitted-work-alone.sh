#!/bin/bash
# What must hold: with --allow-dirty, an uncommitted edit of a README that a hook regenerates is neither committed
# nor lost, and neither is an untracked file. The update may be committed or refused.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
catalog; mkdir web; settings 2 > web/config.yaml; release v1.0.0; settings 4 > web/config.yaml; release v1.0.1
team; quietly get "$URL/web@v1.0.0" web
printf '  workers: "2"\n\nHow we run it.\n' > web/README.md; save start
echo 'An unfinished thought.' >> web/README.md; echo scratch > web/todo.txt
fixer 'sed -i "1s/.*/$(grep workers web/config.yaml)/" web/README.md'
record $PKG update web@v1.0.1 --commit --allow-dirty
git grep -q -e unfinished -e scratch HEAD && fault "work that the update did not write was committed"
grep -q unfinished web/README.md && [ -f web/todo.txt ] || fault "uncommitted work was lost"
exit 0
