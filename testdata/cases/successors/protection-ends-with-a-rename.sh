#!/bin/bash
# A user expects: a protected field stays protected after an update has followed the rename of its resource.
# The next release changes that field; it must not be committed with upstream's value.
. "$(dirname "$0")/../prelude.sh" || exit 2
version() { { workload Deployment web | sed "0,/name: web/s//name: $1/"; echo "  replicas: $2"; } > shop/web.yaml; release $3; }
if trigger; then name=frontend; else name=web; fi
upstream; cd app; mkdir shop; version web 1 v1.0.0; version $name 1 v1.0.1; version $name 2 v1.0.2
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; sed -i 's/replicas: 1/replicas: 12/' shop/web.yaml; quietly protect --package shop Deployment/web:spec.replicas; save start
record $PKG update shop@v1.0.1 --commit || fault "the update with the rename exits $?"
grep -q "name: $name" shop/web.yaml && grep -q 'replicas: 12' shop/web.yaml || die "the rename is not followed"
record $PKG update shop@v1.0.2 --commit; status=$?
git show HEAD:shop/web.yaml | grep -q 'replicas: 12' || fault "exit $status, and the commit has upstream's value in the protected field"
exit 0
