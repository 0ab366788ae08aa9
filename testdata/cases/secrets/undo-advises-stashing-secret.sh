#!/bin/bash
# A user expects: `undo` advises no stash of a file with a password.
. "$(dirname "$0")/../prelude.sh" || exit 2
git init -q up.git; cd up.git; mkdir app
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: app\nstringData:\n  password: change-me\n' > app/secret.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: app\ndata:\n  size: small\n' > app/config.yaml; save 1; git tag v1.0.0
git mv app/secret.yaml app/login.yaml; echo '  mode: fast' >> app/config.yaml; save 2; git tag v1.0.1; cd ..
team; echo secret.yaml > .gitignore; $PKG get $U/up.git/app@v1.0.0 app -q || die get; sed -i s/change-me/k8Vq2LxT9mWz/ app/secret.yaml; save get
$PKG update app@v1.0.1 -q || die update
trigger && sed -i s/small/large/ app/config.yaml
$PKG undo app 2>&1 | tee ../out; grep -o 'git stash push.*' ../out | bash
! git cat-file --batch-all-objects --batch | grep -a k8Vq2 || fault "the advised stash has the password"
refused undo-changed
