#!/bin/bash
# A user expects: a registry mirror follows a resource that the other branch moved.
. "$(dirname "$0")/../prelude.sh" || exit 2
U=https://git.example.com/acme/app.git/deploy
upstream
pod() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  replicas: 1\n  template:\n    spec:\n      containers:\n      - name: %s\n        image: example.org/%s:1\n' $1 $1 $1; }
{ pod a; echo ---; pod b; } > app/deploy/all.yaml; release v1.0.0
pod a > app/deploy/all.yaml; pod b > app/deploy/b.yaml; release v1.1.0
team; must get $U@v1.0.0 app; must git enable; save get
git switch -qc update; must update app@v1.1.0 --commit; git switch -q main
sed -i s,example.org,mirror.io, app/all.yaml; trigger || sed -i "s/replicas: 1/replicas: 2/" app/all.yaml; save edit
git clone -q . ../plain; git -C ../plain merge origin/update >/dev/null 2>&1 || echo "plain Git stops"
git ${OP:-merge} update > "$W/out" 2>&1; $PKG resolve >> "$W/out" 2>&1
grep -q mirror.io app/b.yaml || fault 'the moved resource lost the edit'
exit 0
