#!/bin/bash
# What must hold: if a hook that regenerates a README copies a password from a git-crypt file, no Git object gets it.
# Needs git-crypt.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need git-crypt
catalog; mkdir web; settings 2 > web/config.yaml; release v1.0.0; settings 4 > web/config.yaml; release v1.0.1
team; quietly get "$URL/web@v1.0.0" web
git-crypt init > /dev/null 2>&1 || die git-crypt; echo 'web/secret.yaml filter=git-crypt diff=git-crypt' > .gitattributes
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: web\nstringData:\n  password: Qv7-harbour-2291\n' > web/secret.yaml
echo '| value | default |' > web/README.md; save start
fixer "awk '/workers|password/ {print \"| \" \$1 \" | \" \$2 \" |\"}' web/config.yaml web/secret.yaml > web/README.md"
record $PKG update web@v1.0.1 --commit
git cat-file --batch --batch-all-objects | grep -a -q harbour && fault "Git has the password in plain text"
grep -q harbour "$W/out" && fault "the output has the password"
exit 0
