#!/bin/bash
# A user expects: a patch release that changes one image is read at a glance. Version labels and
# checksums are counted in a line or two, as they are in a larger update.
# CONTROL=1 leaves out the trigger: the package has no such labels and checksums.
. "$(dirname "$0")/../prelude.sh" || exit 2
export COLUMNS=100
labels() { printf '%slabels:\n%s  app: %s\n' "$1" "$1" "$2"
  trigger && printf '%s  app.kubernetes.io/version: %s\n%s  helm.sh/chart: board-%s\n' "$1" "$version" "$1" "$version"; }
workload() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\n' "$1"; labels '  ' "$1"
  printf 'spec:\n  template:\n    metadata:\n'; labels '      ' "$1"
  trigger && printf '      annotations:\n        checksum/config: %s\n' "$(echo "$1 $version" | git hash-object --stdin)"
  printf '    spec:\n      containers:\n      - name: main\n        image: example.org/%s:%s\n' "$1" "$2"; }
publish() { version=$1; workload board "$1" > app/deploy/board.yaml; workload viewer 4.0.0 > app/deploy/viewer.yaml; release "v$1"; }
upstream; publish 1.0.0; publish 1.0.1
get v1.0.0
sed -i 's/^  template:/  replicas: 3\n&/' app/board.yaml; save replicas
run update app@v1.0.1 || fault "the update fails"
grep -q 'board:1.0.0\|board 1.0.0' "$W/out" || fault "the image is not named"
lines=$(grep -c -i -e label -e checksum "$W/out")
[ "$lines" -le 2 ] || fault "$lines lines are about labels and checksums"
exit 0
