#!/bin/bash
# A user expects: `resolve` after `git stash pop` keeps a manifest that both updates added.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; map web 'size: a' 'mode: a' > app/deploy/web.yaml; release v1.0.0
map web 'size: b' 'mode: a' > app/deploy/web.yaml; map extra 'k: v' > app/deploy/extra.yaml; release v1.1.0
map web 'size: c' 'mode: a' > app/deploy/web.yaml; release v1.2.0
theirs=v1.2.0
get_with_driver v1.0.0
git switch -qc colleague; quietly update app@$theirs --commit
git switch -q main; quietly update app@v1.1.0; sed -i 's/mode: a/mode: mine/' app/web.yaml
sed -i 's/k: v/k: mine/' app/extra.yaml
trigger || git add -A
git stash -qu; git merge -q colleague
record git stash pop && die "no conflict"
[ -f app/extra.yaml ] || die "Git lost the file"
echo l | script -qec "$PKG resolve" /dev/null > "$W/out"
if trigger; then  # the edit of the untracked file is not merged, but the advice finds it
  git show "$(grep -oE '[0-9a-f]{12}:app/extra.yaml' "$W/out")" | grep -q mine || fault "no advice"
fi
record git commit -qam mine
update_committed app $theirs
committed app/extra.yaml
exit 0
