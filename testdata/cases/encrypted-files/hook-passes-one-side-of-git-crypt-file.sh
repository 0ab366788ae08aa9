#!/bin/bash
# A user expects: a warning if `git add` ends a git-crypt conflict without the other branch's change.
. "$(dirname "$0")/../prelude.sh" || exit 2
U=https://git.example.com/acme/app.git/deploy
upstream
need git-crypt
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  password: change-me\n  user: app\n  token: change-me\n' > app/deploy/secret.yaml; release v1.0.0
team; must get $U@v1.0.0 app; must git enable
trigger && { git-crypt init >/dev/null 2>&1; echo 'secret.yaml filter=git-crypt diff=git-crypt' >> .gitattributes; }; save get
git switch -qc ben; sed -i 's/token: .*/token: horse-1/' app/secret.yaml; save ben
git switch -q main; sed -i 's/password: .*/password: horse-2/' app/secret.yaml; save anna
git merge ben > "$W/out" 2>&1
git add app/secret.yaml; git commit --no-edit >> "$W/out" 2>&1 || { says 'conflict marker|unchecked-merge'; exit 0; }
grep -q unchecked-merge "$W/out" || grep -q horse-1 app/secret.yaml || fault "git add dropped Ben's token, and the hook says nothing"
exit 0
