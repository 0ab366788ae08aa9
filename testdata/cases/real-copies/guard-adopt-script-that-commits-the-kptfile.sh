#!/bin/bash
# A user expects: a script that runs a plain adopt and commits the Kptfile keeps working. A later clean
# update in a fresh clone leaves the copy in the team's namespace. And `adopt --scan` writes nothing.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
in_namespace() { sed "0,/^  name: .*/s//&\n  namespace: $1/"; }
account() { printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: %s\n' "$1"; }
catalog; mkdir meter; workload Deployment meter | in_namespace meter-system > meter/deployment.yaml; account meter | in_namespace meter-system > meter/account.yaml
release v1.0.0; cp -r meter "$W/copy"; sed -i 's/1.0.0/1.0.1/' meter/deployment.yaml; release v1.0.1
new_team; cp -r "$W/copy" meter; sed -i 's/meter-system/platform/' meter/*.yaml; sed -i "1i # Source: $URL/meter?ref=v1.0.0" meter/deployment.yaml; save copy
record $PKG adopt --scan; [ -z "$(git status --porcelain)" ] || fault "the scan wrote files"
quietly adopt meter "$URL/meter"; git add meter/Kptfile && git commit -qm adopt || die commit
git clone -q . "$W/job" && cd "$W/job" || die clone
record $PKG update meter@v1.0.1 --fail-on-review
case $? in 0|3) ;; *) fault "the update fails";; esac
grep -q meter-system meter/*.yaml && fault "the copy is back in upstream's namespace"
exit 0
