#!/bin/bash
# A user expects: as a pipeline step, the function gives the same results for the same package. The current kpt
# stores them in the Kptfile, so any difference fails a CI check that rendering changes nothing.
. "$(dirname "$0")/../prelude.sh" || exit 2
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\n'; }
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n  namespace: shop\nspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: quay.io/acme/web:%s\n' "$1"; }
upstream() { git init -q up.git && cd up.git && mkdir p || die upstream; }
release() { save "$1"; git tag "$1"; }
UP=https://git.example.com/acme/up.git/p
upstream; kptfile > p/Kptfile; web 1.0.0 > p/web.yaml; release v1.0.0
cd "$W"; team; quietly get $UP@v1.0.0; save get
list() { printf 'apiVersion: config.kubernetes.io/v1\nkind: ResourceList\nitems:\n'; for f in Kptfile web.yaml; do
  sed "s#^metadata:.*#metadata:\n  annotations: {config.kubernetes.io/path: $f, internal.config.kubernetes.io/path: $f}#" p/$f | sed '1s/^/- /; 2,$s/^/  /'; done; }
list | $PKG fn > "$W/first" || die fn
! trigger || (cd ../up.git; web 1.0.1 > p/web.yaml; release v1.0.1)
list | XDG_CACHE_HOME=$W/cache2 $PKG fn > "$W/second" || die fn
diff "$W/first" "$W/second" > "$W/out" || fault "upstream's new tag changed the results, although nothing was updated"
exit 0
