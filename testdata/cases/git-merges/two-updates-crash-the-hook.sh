#!/bin/bash
# A user expects: if two branches updated a package that has a kustomization, resolve and the commit finish the merge.
# Here the earlier version adds a file, and my later version changes a selector, which gives a warning.
. "$(dirname "$0")/../prelude.sh" || exit 2
map() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\ndata:\n  key: %s\n' "$1" "$1" > "$2"; }
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n    spec:\n      containers:\n      - name: web\n        image: example/web:%s\n' "$1" "$1" "$2" > web/web.yaml; }
upstream; cd app || die cd
mkdir web; printf 'apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nnamespace: default\nresources:\n- web.yaml\n' > web/kustomization.yaml
web web 1; release v1.0.0
web web 2; map flags web/flags.yaml; echo '- flags.yaml' >> web/kustomization.yaml; release v1.1.0
if trigger; then web front 3; else web web 3; fi; release v1.2.0
cd "$W"; team; must git enable; must get "$U/app.git/web@v1.0.0" web; sed -i 's/namespace: default/namespace: shop/' web/kustomization.yaml; save get
git switch -qc colleague
must update web@v1.1.0; save update
git switch -q main; must update web@v1.2.0; save update
record git merge --no-edit colleague
if [ -e .git/MERGE_HEAD ]; then record $PKG resolve; record git commit --no-edit; fi
grep -q 'internal error' "$W/out" && fault "resolve or the hook crashes"
[ -e .git/MERGE_HEAD ] && fault "the merge cannot be committed"
grep -q web:3 web/web.yaml && grep -q 'namespace: shop' web/kustomization.yaml || fault "the result is wrong"
exit 0
