#!/bin/bash
# A user expects: the report names each flag that a release removes or adds, also if most flags change
# at once. CONTROL=1 leaves out the trigger: enough flags stay the same.
. "$(dirname "$0")/../prelude.sh" || exit 2
export COLUMNS=100
workload() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: relay\nspec:\n  template:\n    spec:\n      containers:\n      - name: main\n        image: example.org/relay:%s\n        args:\n' "$1"; shift
  trigger || set -- "$@" --zone=north --workers=4 --cache=disk; printf '        - %s\n' "$@"; }
upstream
workload 1.0.0 --statistics-address=127.0.0.1:7000 --require-client-certificate > app/deploy/relay.yaml; release v1.0.0
workload 1.1.0 --statistics-listen-address=:7443 --readiness-listen-address=:7001 --allow-anonymous > app/deploy/relay.yaml; release v1.1.0
get v1.0.0
sed -i 's/^  template:/  replicas: 3\n&/' app/relay.yaml; save replicas
run update app@v1.1.0 || fault "the update fails"
grep -q allow-anonymous app/relay.yaml || die "the flag did not arrive"
grep -q -e require-client-certificate "$W/out" || fault "the removed flag is not named"
grep -q -e allow-anonymous "$W/out" || fault "the new flag is not named"
exit 0
