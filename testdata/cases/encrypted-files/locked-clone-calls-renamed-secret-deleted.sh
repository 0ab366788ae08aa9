#!/bin/bash
# A user expects: in a locked clone, upstream's change of an encrypted Secret needs a review, whatever its file is called.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n'; printf '  %s\n' "$@"; }
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  selector:\n    matchLabels: {app: web}\n  template:\n    metadata:\n      labels: {app: web}\n    spec:\n      containers:\n      - name: web\n        image: example.com/web:%s\n        envFrom:\n        - secretRef: {name: db}\n' "$1"; }
web 1 > app/deploy/web.yaml; secret 'password: change-me' 'sslmode: disable' > app/deploy/secret.yaml; release v1.0.0
sed -i s/disable/require/ app/deploy/secret.yaml; release v1.0.1
team; git-crypt init >/dev/null 2>&1 || die git-crypt; echo '*.secret.yaml filter=git-crypt diff=git-crypt' > .gitattributes
must get $U@v1.0.0 web; mv web/secret.yaml web/db.secret.yaml; sed -i s/change-me/Xk29fjq7Lm3ZpR8vT4wQ/ web/db.secret.yaml; save get
git clone -q . ../locked && cd ../locked || die clone
run update web@v1.0.1 --commit
clean && fault "clean: the encrypted Secret counts as deleted, and never gets upstream's change"
update_committed web v1.0.1; needs_review not-applied
