#!/bin/bash
# A user expects: `eval --commit` commits a label that it sets in every resource, also in a git-crypt Secret, which stays encrypted. Needs git-crypt.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need git-crypt; VALUE=Vq8rT2mXw4Lp9ZcK
team; git_crypt mail/login.yaml; mkdir mail; workload_at Deployment mail > mail/app.yaml
{ object v1 Secret mail; printf 'stringData:\n  user: mail\n  password: %s\n' $VALUE; } > mail/login.yaml; save start
record $PKG eval mail --image set-labels:v0.2 --commit -- owner=post || fault "eval exits $?"
git show HEAD:mail/app.yaml | grep -q 'owner: post' && grep -q 'owner: post' mail/login.yaml && [ -z "$(git status --porcelain)" ] || fault "the result is not committed"
in_objects $VALUE && fault "Git has the password in plain text"
exit 0
