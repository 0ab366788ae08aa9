#!/bin/bash
# A user expects: a fetched subpackage that the team edited is not silently deleted when upstream removes it.
. "$(dirname "$0")/../prelude.sh" || exit 2
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: %s\n' "$1"; }

upstream; cd app; mkdir cache; kptfile cache > cache/Kptfile; workload Deployment cache > cache/cache.yaml; release cache/v1.0.0
mkdir -p shop/cache; kptfile shop > shop/Kptfile; workload Deployment web > shop/web.yaml
{ kptfile cache; printf 'upstream:\n  type: git\n  git:\n    repo: %s\n    directory: /cache\n    ref: cache/v1.0.0\n' "$U/app.git"; } > shop/cache/Kptfile
release v1.0.0
rm -r shop/cache; release v1.0.1
cd "$W"; team; must get "$U/app.git/shop@v1.0.0" shop; save get
echo '        args: [--size=large]' >> shop/cache/cache.yaml; save edit
run update shop@v1.0.1 || fault "the update fails"
grep -q size=large shop/cache/cache.yaml || fault "the team's edit is lost"
exit 0
