#!/bin/bash
# A user expects: a warning if a picked update cannot bring an encrypted file to its version.
. "$(dirname "$0")/../prelude.sh" || exit 2
U=https://git.example.com/acme/app.git/deploy
upstream
S0='apiVersion: v1\nkind: %s\nmetadata:\n  name: db\n%s:\n  %s\n'
printf "$S0" Secret stringData 'password: change-me' > app/deploy/secret.yaml; printf "$S0" ConfigMap data 'size: small' > app/deploy/config.yaml; release v1.0.0
echo '  sslmode: require' >> app/deploy/secret.yaml; release v1.1.0; sed -i s/small/large/ app/deploy/config.yaml; release v1.2.0
team; trigger && { git-crypt init >/dev/null 2>&1; echo 'secret.yaml filter=git-crypt diff=git-crypt' > .gitattributes; }
must get $U@v1.0.0 app; must git enable; sed -i s/change-me/correct-horse-1/ app/secret.yaml; save get; git branch release
must update app@v1.1.0 --commit; must update app@v1.2.0 --commit; git switch -q release
git cherry-pick main >/dev/null 2>&1; must resolve; record git cherry-pick --continue || fault "the pick is not finished"; $PKG check >> "$W/out" 2>&1; $PKG update app >> "$W/out" 2>&1
grep -q secret.yaml "$W/out" || grep -q sslmode app/secret.yaml || fault "the lock says v1.2.0, but the Secret lacks upstream's key, without a warning"
update_committed app v1.2.0
