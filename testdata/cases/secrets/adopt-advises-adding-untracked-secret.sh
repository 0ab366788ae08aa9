#!/bin/bash
# A user expects: `adopt` advises no commit of an untracked file with a password.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
mkdir -p gate/templates repo
git init -q up.git; cd up.git; mkdir app
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: app\nstringData:\n  password: change-me\n' > app/secret.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: app\ndata:\n  size: small\n' > app/config.yaml; save v1; git tag v1.0.0; cd ..
team; mkdir app; cp ../up.git/app/config.yaml app; trigger || echo secret.yaml > .gitignore; save copy
sed s/change-me/k8Vq2LxT9mWz4RbN7pYc/ ../up.git/app/secret.yaml > app/secret.yaml
$PKG adopt app $U/up.git/app > ../out || die adopt; sed -n 's/^next: \(git add\)/\1/p' ../out | bash > /dev/null
! git grep k8Vq2 HEAD || fault "the advised command committed the password"
updated app v1.0.0
! trigger || says 'secret.yaml has values that Git does not have'
