#!/bin/bash
# A user expects: a host name that is only in a git-crypt file is not written into the commit message.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
db() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: db\nspec:\n  template:\n    spec:\n      containers:\n      - name: db\n        image: %s\n' "$1" > app/deploy/db.yaml; }
db gcr.io/acme/db:v1.0.0; release v1.0.0; db us-docker.pkg.dev/acme/apps/db:v1.0.1; release v1.0.1
team; git-crypt init >/dev/null 2>&1 || die git-crypt
echo 'db.yaml filter=git-crypt diff=git-crypt' > .gitattributes
must get $U@v1.0.0 app; sed -i 's|gcr.io/|harbor.kettle.example/|' app/db.yaml; save get
must update app@v1.0.1 --commit
git log | grep kettle && fault "the commit message has the private host, and the verdict has no private-value"
update_committed app v1.0.1; needs_review warning
