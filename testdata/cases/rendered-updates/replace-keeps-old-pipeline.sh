#!/bin/bash
# A user expects: force-delete-replace takes the new pipeline of upstream, as kpt does since 1.0.0-beta.60.1.
# Here upstream raises an image through its setter, and the update renders.
. "$(dirname "$0")/../prelude.sh" || exit 2
release() { # version
  printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: web\npipeline:\n  mutators:\n    - image: ghcr.io/kptdev/krm-functions-catalog/apply-setters:v0.2.1\n      configMap:\n        tag: %s\n' "$1" > web/Kptfile
  printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n        - name: web\n          image: example.org/web:%s # kpt-set: example.org/web:${tag}\n' "$1" > web/web.yaml
  save "$1"; git tag "$1"
}
git init -q catalog && cd catalog && mkdir web || die init
release v1.0.0; release v1.0.1; cd ..; ln -s catalog catalog.git
git init -q team && cd team || die init
trigger && strategy=force-delete-replace || strategy=resource-merge
quietly get https://git.example.com/acme/catalog.git/web@v1.0.0 web --strategy $strategy; save fetch
record $PKG update web@v1.0.1 --render || fault "the update failed"
grep -q 'web:v1.0.1' web/web.yaml || fault "the package is locked at v1.0.1 and called clean, but it still runs $(grep -o 'web:v[0-9.]*' web/web.yaml)"
exit 0
