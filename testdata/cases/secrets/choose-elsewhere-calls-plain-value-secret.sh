#!/bin/bash
# A user expects: a value that `choose` restores from a commit is public.
. "$(dirname "$0")/../prelude.sh" || exit 2
git init -q up.git; cd up.git; mkdir app
for v in v1.0.0 v1.0.1; do
  printf "apiVersion: v1\nkind: Secret\nmetadata:\n  name: app\nstringData:\n  password: change-me\n  mode: $v\n" > app/secret.yaml
  for n in a b; do printf "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: $n\ndata:\n  size: $v\n" > app/$n.yaml; done; save $v; git tag $v
done; cd ..; team
git-crypt init; echo "secret.yaml filter=git-crypt" > .gitattributes
$PKG get $U/up.git/app@v1.0.0 app -q || die get; sed -i s/change-me/k8Vq2LxT9mWz/ app/secret.yaml; sed -i s/v1.0.0/big/ app/a.yaml; save get
$PKG update app@v1.0.1 --commit -q || die update
if trigger; then git clone -q . ../other; cd ../other; git-crypt unlock ../team/.git/git-crypt/keys/default || die unlock; fi
$PKG choose app --on-conflict local 2>&1 | tee ../out
! grep -q 'may have a secret' ../out || fault "a value from a plain committed file is called a secret, and no commit is advised"
has app/a.yaml 'size: big'
