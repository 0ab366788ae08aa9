#!/bin/bash
# A user expects: a subpackage that upstream removes goes away if the team never touched it, as in kpt 1.0.
# Upstream has only a Kptfile for it, which points to another package, and `get` fetched that.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: %s\n' "$1"; }

upstream; cd app; mkdir cache; kptfile cache > cache/Kptfile; workload Deployment cache > cache/cache.yaml; release cache/v1.0.0
mkdir -p shop/cache; kptfile shop > shop/Kptfile; workload Deployment web > shop/web.yaml
{ kptfile cache; printf 'upstream:\n  type: git\n  git:\n    repo: %s\n    directory: /cache\n    ref: cache/v1.0.0\n' "$U/app.git"; } > shop/cache/Kptfile
trigger || { save reference; must update shop/cache; }
release v1.0.0
rm -r shop/cache; release v1.0.1
cd "$W"; team; must get "$U/app.git/shop@v1.0.0" shop; save get
[ -f shop/cache/cache.yaml ] || die "the subpackage is not fetched"
run update shop@v1.0.1 --fail-on-review || fault "the update stops, although nothing was edited"
[ -e shop/cache ] && fault "the subpackage stays"
exit 0
