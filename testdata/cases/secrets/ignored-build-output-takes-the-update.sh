#!/bin/bash
# A user expects: an update changes the tracked manifest, not a copy in an ignored build folder.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  selector:\n    matchLabels: {app: web}\n  template:\n    metadata:\n      labels: {app: web}\n    spec:\n      containers:\n      - name: web\n        image: example.com/web:%s\n        envFrom:\n        - secretRef: {name: db}\n' "$1"; }
web 1 > app/deploy/install.yaml; release v1.0.0; web 2 > app/deploy/install.yaml; release v1.0.1
team; echo build/ >> .gitignore; must get $U/install.yaml@v1.0.0 web
mv web/install.yaml web/web.yaml; save get
mkdir web/build; cp web/web.yaml web/build/all.yaml
must update web@v1.0.1 --commit
clean && grep -q web:1 web/web.yaml && fault "clean and locked at v1.0.1, but only the ignored build/all.yaml got the new image"
update_committed web v1.0.1; needs_review not-applied
