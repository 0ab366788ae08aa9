#!/bin/bash
# A user expects: `resolve` does not stage the decrypted file of an autostash.
. "$(dirname "$0")/../prelude.sh" || exit 2
U=https://git.example.com/acme/app.git/deploy
upstream
need sops; export SOPS_DISABLE_VERSION_CHECK=1 SOPS_AGE_RECIPIENTS=age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj
export SOPS_AGE_KEY=AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX # 32 times 0x42; it protects nothing
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  password: change-me\n' > app/deploy/secret.yaml; release v1.0.0
encrypt() { sops -e -i --encrypted-regex '^(data|stringData)$' app/secret.yaml || die sops; }
team; must get $U@v1.0.0 app; must git enable; encrypt; save get
git switch -qc ben; sops set app/secret.yaml '["stringData"]["token"]' '"battery-staple-9"'; save ben; git switch -q main
sops -d -i app/secret.yaml; sed -i s/change-me/correct-horse-7/ app/secret.yaml; trigger || encrypt
git merge --autostash ben >/dev/null 2>&1
echo l | script -qec "$PKG resolve" /dev/null > "$W/out"
git show :0:app/secret.yaml 2>/dev/null | grep -q correct-horse && fault "the password is staged"
trigger && encrypt; must resolve
git show :0:app/secret.yaml | sops decrypt --filename-override secret.yaml | grep -q correct-horse || fault "the edit is lost"
