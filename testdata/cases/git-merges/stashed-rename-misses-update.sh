#!/bin/bash
# A user expects: after `mv`, `git stash -u`, a pull and `git stash pop`, the renamed file gets the update, or `resolve` names it.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; for n in 0 1; do deployment web web:1.$n > app/deploy/web.yaml; release v1.$n.0; done
get_with_driver v1.0.0
git branch bob; quietly update app@v1.1.0 --commit; git switch -q bob
mv app/web.yaml app/workload.yaml
trigger || git add -A
git stash -qu; git merge -q main; git stash pop > /dev/null 2>&1
echo l | script -qec "$PKG resolve" /dev/null > "$W/out"
trigger || { has app/workload.yaml web:1.1; exit 0; }
says workload.yaml
advice=$(tr -s ' \r\n' ' ' < "$W/out" | grep -o 'git diff [^`]*') || fault "no diff is advised"
record $advice; says '^-.*web:1.0'
exit 0
