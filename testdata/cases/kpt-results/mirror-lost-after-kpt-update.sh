#!/bin/bash
# A user expects: the report lists an image as new to the mirror only if the files use it. Here a colleague's
# `kpt pkg update`, which knows no rules, has put upstream's registry back.
. "$(dirname "$0")/../prelude.sh" || exit 2
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\n'; }
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n  namespace: shop\nspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: quay.io/acme/web:%s\n' "$1"; }
upstream() { git init -q up.git && cd up.git && mkdir p || die upstream; }
release() { save "$1"; git tag "$1"; }
UP=https://git.example.com/acme/up.git/p
upstream; kptfile > p/Kptfile; for v in 0 1 2; do web 1.0.$v > p/web.yaml; release v1.0.$v; done
cd "$W"; team; printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\ncustomize:\n  registries: {quay.io/acme: mirror.example.com/acme}\n' > pkgupdate.yaml; save rule
quietly get $UP@v1.0.0; save get; quietly update p@v1.0.1; grep -q mirror.example p/web.yaml || die rule
! trigger || sed -i 's#mirror.example.com/acme#quay.io/acme#' p/web.yaml; save 'v1.0.1, as kpt pkg update writes it'
record $PKG update p@v1.0.2 || die update; updated p v1.0.2
grep -q 'mirror.example.com/acme/web:1.0.2' p/web.yaml || ! grep -q 'new to the mirror' "$W/out" || fault "'new to the mirror', but the file pulls from quay.io"
exit 0
