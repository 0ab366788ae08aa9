#!/bin/bash
# A user expects: a warning if a colleague deleted a key that I moved to another file.
# Both branches removed the same line, so the merge leaves all my files as they are.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
catalog; mkdir app; map web 'zone: east' 'cache: 512Mi' > app/web.yaml; release v1.0.0
team_with_driver; must get $URL/app@v1.0.0 app; save get
delete() { sed -i.bak /cache:/d app/web.yaml; rm app/*.bak; }
git switch -qc colleague; delete; save delete
git switch -q main; delete; map store 'cache: 512Mi' > app/store.yaml; save move
record git merge --no-edit colleague || fault "a warning blocked the merge"
says moved-value; says data.cache
exit 0
