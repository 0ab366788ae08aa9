#!/bin/bash
# A user expects: if an update renames a git-crypt file whose password I changed, resolve applies my change there, or the hook blocks the duplicate.
. "$(dirname "$0")/../prelude.sh" || exit 2
U=https://git.example.com/acme/app.git/deploy
upstream
need git-crypt
sec() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\n  labels:\n    version: %s\nstringData:\n  password: change-me\n' $1; }
sec a > app/deploy/secret.yaml; release v1.0.0
rm app/deploy/secret.yaml; sec b > app/deploy/web-secret.yaml; release v1.1.0
team; must get $U@v1.0.0 app; must git enable
trigger && { git-crypt init >/dev/null 2>&1; echo '*secret*.yaml filter=git-crypt diff=git-crypt' >> .gitattributes; }
sed -i s/change-me/correct-horse-1/ app/secret.yaml; save get
git switch -qc update; must update app@v1.1.0 --commit; git switch -q main
sed -i s/horse-1/horse-2/ app/secret.yaml; save rotate
git merge update > "$W/out" 2>&1 || { echo l | script -qec "$PKG resolve" /dev/null >> "$W/out"; git commit --no-edit >> "$W/out" 2>&1 || fault "the merge is not finished"; }
update_committed app v1.1.0
grep -qi 'warning' "$W/out" && exit 0
grep -rq horse-1 app && fault "the merge commits the Secret twice, once with the old password, and the hook says nothing"
exit 0
