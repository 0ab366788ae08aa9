#!/bin/bash
# A user expects: `resolve` after `git stash pop` keeps a manifest that both updates added.
# Both took one version, and the untracked file was removed to let the pull through.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; map web 'size: a' 'mode: a' > app/deploy/web.yaml; release v1.0.0
map web 'size: b' 'mode: a' > app/deploy/web.yaml; map extra 'k: v' > app/deploy/extra.yaml; release v1.1.0
map web 'size: c' 'mode: a' > app/deploy/web.yaml; release v1.2.0
theirs=v1.1.0
get_with_driver v1.0.0
git switch -qc colleague; quietly update app@$theirs --commit
sed -i 's/mode: a/mode: theirs/' app/web.yaml; save edit
git switch -q main; quietly update app@v1.1.0; sed -i 's/mode: a/mode: mine/' app/web.yaml
trigger || git add -A
git stash -q; git clean -qf; git merge -q colleague
record git stash pop && die "no conflict"
[ -f app/extra.yaml ] || die "Git lost the file"
echo l | script -qec "$PKG resolve" /dev/null > "$W/out"
trigger && says 'does not track app/extra.yaml'
record git commit -qam mine
update_committed app $theirs
committed app/extra.yaml
exit 0
