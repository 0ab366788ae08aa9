#!/bin/bash
# A user expects: a review if `git revert` left a change in an ignored file.
. "$(dirname "$0")/../prelude.sh" || exit 2
git init -q up.git; cd up.git; mkdir app
release() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: app\nstringData:\n  password: change-me\n  sslmode: %s\n' $2 > app/secret.yaml
  printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: app\ndata:\n  release: %s\n' $1 > app/config.yaml; save $1; git tag $1; }
release v1.0.0 require; release v1.0.1 disable; release v1.0.2 require; cd ..
team; echo secret.yaml > .gitignore; $PKG get $U/up.git/app@v1.0.0 app -q || die get; sed -i s/change-me/k8Vq2LxT9mWz/ app/secret.yaml; save get
$PKG update app@v1.0.1 --commit -q || die update
trigger && git revert --no-edit HEAD
$PKG update app@v1.0.2 --commit 2>&1 | tee ../out
grep -q disable app/secret.yaml && grep -q 'Verdict: clean' ../out && fault "the ignored file keeps the value of the reverted release, and the update is clean"
update_committed app v1.0.2; needs_review not-applied
