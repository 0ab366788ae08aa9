#!/bin/bash
# A user expects: `choose --on-conflict upstream` keeps a file that is still encrypted.
. "$(dirname "$0")/../prelude.sh" || exit 2
git init -q up.git; cd up.git; mkdir app
for v in v1.0.0 v1.0.1; do
  printf "apiVersion: v1\nkind: Secret\nmetadata:\n  name: app\nstringData:\n  password: change-me\n  mode: $v\n" > app/secret.yaml
  for n in a b; do printf "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: $n\ndata:\n  size: $v\n" > app/$n.yaml; done; save $v; git tag $v
done; cd ..; team
git-crypt init; echo "secret.yaml filter=git-crypt" > .gitattributes
$PKG get $U/up.git/app@v1.0.0 app -q || die get; sed -i s/change-me/k8Vq2LxT9mWz/ app/secret.yaml; sed -i s/v1.0.0/big/ app/a.yaml; save get
$PKG update app@v1.0.1 --commit -q || die update
git clone -q . ../other; cd ../other; trigger || git-crypt unlock ../team/.git/git-crypt/keys/default
$PKG choose app 2>&1 | tee ../out
grep -q '^next:.*--on-conflict upstream' ../out && $PKG choose app --on-conflict upstream
! grep -q change-me app/secret.yaml || fault "the advised command replaced the encrypted Secret"
says 'a.yaml|ConfigMap a'; has app/a.yaml 'size: v1.0.1'
