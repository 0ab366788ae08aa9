#!/bin/bash
# What must hold: one entry protects the workloads `web` of two namespaces. After upstream has renamed one of them,
# the other one is still protected. The same holds for two packages under one policy file at the top.
. "$(dirname "$0")/../prelude.sh" || exit 2
web() { workload Deployment web | sed "0,/  name: web/s//  name: $2\n  namespace: $1/"; echo "  replicas: $3"; }
version() { web north $1 1 > shop/north.yaml; web south web $2 > shop/south.yaml; release $3; }
upstream; cd app; mkdir shop; version web 1 v1.0.0; version frontend 1 v1.0.1; version frontend 2 v1.0.2
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; sed -i 's/replicas: 1/replicas: 12/' shop/north.yaml shop/south.yaml
quietly protect --package shop Deployment/web:spec.replicas; save start
record $PKG update shop@v1.0.1 || fault "the update with the rename exits $?"; save renamed
grep -q 'name: frontend' shop/north.yaml || die "the rename is not followed"
record $PKG update shop@v1.0.2 --fail-on-review || fault "the next update stops"
grep -q 'replicas: 12' shop/south.yaml || fault "the workload that kept its name has lost its protection"
cd "$W"; rm -rf team; team
for copy in staging prod; do must get "$U/app.git/shop@v1.0.0" $copy; rm $copy/south.yaml; sed -i 's/replicas: 1/replicas: 12/' $copy/north.yaml; done
printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nmetadata:\n  name: update-policy\nprotect:\n- resource: Deployment/web\n  path: spec.replicas\n' > pkgupdate.policy; save start
record $PKG update staging@v1.0.1 || fault "the update of staging exits $?"; save staging
cd "$W/app"; git checkout -q -b old v1.0.0; web north web 2 > shop/north.yaml; save backport; cd "$W/team"
quietly update prod@old
grep -q 'replicas: 12' prod/north.yaml || fault "the other package has lost the protection of the shared policy file"
exit 0
