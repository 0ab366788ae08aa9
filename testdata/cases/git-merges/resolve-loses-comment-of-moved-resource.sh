#!/bin/bash
# A user expects: a comment follows a resource that the other branch moved to a different file.
. "$(dirname "$0")/../prelude.sh" || exit 2
U=https://git.example.com/acme/app.git/deploy
upstream
pod() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  replicas: 1\n  template:\n    spec:\n      containers:\n      - name: %s\n        image: example.org/%s:1\n' $1 $1 $1; }
{ for n in a b c; do pod $n; echo ---; done; pod d; } > app/deploy/all.yaml; release v1.0.0
rm app/deploy/all.yaml; for n in a b c d; do pod $n > app/deploy/$n.yaml; done; release v1.1.0
team; must get $U@v1.0.0 app; must git enable; save get
git switch -qc update; must update app@v1.1.0 --commit; git switch -q main
sed -i 's|org/b:1|& # {"$imagepolicy": "flux-system:b"}|' app/all.yaml; trigger || sed -i 's/replicas: 1/replicas: 2/' app/all.yaml; save edit
must update app@v1.1.0; grep -q imagepolicy app/b.yaml || die "update loses it too"; must undo app
git merge update >/dev/null 2>&1; run resolve; git commit --no-edit >> "$W/out" 2>&1 || fault "the merge is not finished"
grep -q imagepolicy app/*.yaml || fault "the comment is lost without a question or warning"
exit 0
