#!/bin/bash
# A user expects: in a clone that lacks the Git filter, an update does not replace the file's ciphertext
# by upstream's placeholder. Here the ciphertext is text, as transcrypt, strongbox and `age --armor` write it.
. "$(dirname "$0")/../prelude.sh" || exit 2
finished() { ! grep -q Traceback "$W/out" && grep -qE 'Verdict: |^error\[' "$W/out" && ! grep -q '^error\[internal' "$W/out" || fault "the update did not finish"; }
# A stand-in for a cipher. Its output is text with OpenSSL's header, or with CONTROL=1 binary with git-crypt's.
encrypt() {
  local header=U2FsdGVkX1; trigger || header='\0GITCRYPT\0'
  git config filter.vault.clean "printf '$header'; tr a-zA-Z n-za-mN-ZA-M | base64"
  git config filter.vault.smudge "tail -c +11 | base64 -d | tr a-zA-Z n-za-mN-ZA-M"
  echo "$1 filter=vault" > .gitattributes
}
locked_clone() { git clone -q "$W/team" "$W/locked" && cd "$W/locked" || die clone; }
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: login\nstringData:\n'; printf '  %s: change-me\n' "$@"; }
upstream; cd app; map web 'size: small' > deploy/web.yaml; secret password > deploy/secret.yaml; release v1.0.0
secret password salt > deploy/secret.yaml; release v1.0.1
cd "$W"; team; encrypt app/secret.yaml; quietly get $U/app.git/deploy@v1.0.0 app
sed -i s/change-me/Blue-Kettle-47/ app/secret.yaml; save get
locked_clone; run update app@v1.0.1; finished
git diff --quiet HEAD -- app/secret.yaml || fault "upstream's placeholder has replaced the ciphertext"
! grep -q 'Verdict: clean' "$W/out" || fault "upstream's new key is left out, and the update is clean"
exit 0
