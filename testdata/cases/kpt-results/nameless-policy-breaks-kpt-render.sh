#!/bin/bash
# A user expects: the policy file that docs/customize.md shows works in a kpt package, or `check` objects.
# `kpt fn render` stops at it: "pkgupdate.yaml: resource must have `metadata.name`".
. "$(dirname "$0")/../prelude.sh" || exit 2
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\n'; }
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n  namespace: shop\nspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: quay.io/acme/web:%s\n' "$1"; }
upstream() { git init -q up.git && cd up.git && mkdir p || die upstream; }
release() { save "$1"; git tag "$1"; }
UP=https://git.example.com/acme/up.git/p
upstream; kptfile > p/Kptfile; web 1.0.0 > p/web.yaml; release v1.0.0
cd "$W"; team; quietly get $UP@v1.0.0
printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\ncustomize:\n  namespaces: {shop: blue}\n' > p/pkgupdate.yaml
trigger || printf 'metadata:\n  name: policy\n  annotations:\n    config.kubernetes.io/local-config: "true"\n' >> p/pkgupdate.yaml
save rule; record $PKG update p || die update; record $PKG check p
grep -q '^metadata:' p/pkgupdate.yaml || grep -qw 'kpt\|metadata.name' "$W/out" || fault "kpt can no longer render the package, and neither update nor check says so"
exit 0
