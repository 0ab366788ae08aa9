#!/bin/bash
# What must hold: if a failing hook changes a value that the update wrote, the result is not committed as `clean`.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
catalog; mkdir web; settings 2 > web/config.yaml; release v1.0.0; settings 4 > web/config.yaml; release v1.0.1
team; quietly get "$URL/web@v1.0.0" web
echo 'workers: "2"' > web/README.md; save start
fixer 'sed -i "s/workers: \"4\"/workers: \"40\"/" web/config.yaml'
record $PKG update web@v1.0.1 --commit --fail-on-review; status=$?
[ $status = 0 ] && git show HEAD:web/config.yaml | grep -q 40 && fault "committed as clean, with a value that no report showed"
exit 0
