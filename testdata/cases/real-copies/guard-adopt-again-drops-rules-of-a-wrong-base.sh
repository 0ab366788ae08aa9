#!/bin/bash
# A user expects: after adopt is run again with the right --original, as the manual advises, nothing of the
# wrong base remains. Upstream's later changes of a label and of its namespace arrive, or need a review.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
in_namespace() { sed "0,/^  name: .*/s//&\n  namespace: $1/"; }
account() { printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: %s\n' "$1"; }
catalog; mkdir meter
publish() { workload Deployment meter | sed "s/1.0.0/$1/" | in_namespace "$2" > meter/deployment.yaml; account meter | in_namespace "$2" > meter/account.yaml
  [ -z "$3" ] || sed -i "s|^  namespace: .*|&\n  labels:\n    example.org/schema: $3|" meter/*.yaml; release "v$1"; }
publish 1.0.0 meter ''; publish 1.1.0 meter one; cp -r meter "$W/copy"; publish 1.1.1 meter two
new_team; cp -r "$W/copy" meter; save copy
quietly adopt meter "$URL/meter" --original v1.0.0; quietly adopt meter "$URL/meter" --original v1.1.0; save adopt
record $PKG update meter@v1.1.1 --fail-on-review
case $? in 3) ;; 0) grep -q 'schema: two' meter/deployment.yaml || fault "clean, but upstream's label stays old, though the team never edited it";; *) fault "the update fails";; esac
exit 0
