#!/bin/bash
# A user expects: an update of a package in a submodule is not clean if it breaks an overlay of the repository that
# has that submodule checked out. It may fail, or ask for a review.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
upstream; cd app; mkdir shop; printf 'resources:\n- web.yaml\n' > shop/kustomization.yaml
workload Deployment web > shop/web.yaml; release v1.0.0; sed -i 's/name: main/name: server/' shop/web.yaml; release v1.0.1
mkdir "$W/bases"; cd "$W/bases"; git init -q; quietly get "$U/app.git/shop@v1.0.0" shop; save get
cd "$W"; team; if trigger; then git -c protocol.file.allow=always submodule -q add "$W/bases" bases || die submodule; else mkdir bases; cp -r "$W/bases/shop" bases; fi
mkdir prod; printf 'resources:\n- ../bases/shop\npatches:\n- target: {kind: Deployment, name: web}\n  patch: |\n    - {op: test, path: /spec/template/spec/containers/0/name, value: main}\n    - {op: add, path: /spec/replicas, value: 4}\n' > prod/kustomization.yaml
save prod; kustomize build prod > /dev/null || die build
run update bases/shop@v1.0.1 --fail-on-review; status=$?
[ $status = 0 ] && ! kustomize build prod > /dev/null 2>&1 && fault "clean, although prod no longer builds"
[ $status = 0 ] || [ $status = 3 ] || die "exit code $status"
exit 0
