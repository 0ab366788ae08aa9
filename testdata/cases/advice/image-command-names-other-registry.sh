#!/bin/bash
# A user expects: the manual's `kpt fn eval --image NAME` runs the image that its `docker build -t NAME` built.
# kpt puts its catalog's registry before a name without a slash. SRC is the checkout (default: the one that has this script).
# CONTROL=1 leaves out the trigger, by using a name with a slash.
set -u
DOC=${SRC:-$(cd "$(dirname "$0")/../../.." && pwd)}/docs/krm-function.md
die() { echo "set-up failed: $*"; exit 2; }
[ -f "$DOC" ] || die "set SRC to the checkout"; command -v kpt > /dev/null || die "needs kpt"
name=$(sed -n 's/^kpt fn eval .*--image \([^ ]*\).*/\1/p' "$DOC" | head -n 1); [ -n "$name" ] || exit 0
[ -z "${CONTROL:-}" ] || name=localhost/$name
W=$(mktemp -d) || exit 2; trap 'rm -rf "$W"' EXIT; cd "$W" || exit 2; export HOME=$W; mkdir bin app
printf '#!/bin/sh\n[ "$1" = run ] || { echo 24.0.7; exit 0; }\necho "$@" > "%s/ran"; exit 125\n' "$W" > bin/docker; chmod +x bin/docker
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\n' > app/Kptfile
PATH=$W/bin:$PATH kpt fn eval app --image "$name" > log 2>&1; [ -f ran ] || { cat log; die "kpt did not start the stub"; }
ran=$(awk '{print $NF}' ran)
[ "$ran" = "$name" ] || { echo "FAULT: the manual names $name, and kpt pulls $ran"; exit 1; }
