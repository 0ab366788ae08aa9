#!/bin/bash
# A user expects: the manual's `kpt fn eval --image NAME` runs the image that its `docker build -t NAME` built.
# kpt puts its catalog's registry before a name without a slash.
# CONTROL=1 leaves out the trigger, by using a name with a slash.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kpt
name=$(sed -n 's/^kpt fn eval .*--image \([^ ]*\).*/\1/p' "$CHECKOUT/docs/krm-function.md" | head -n 1); [ -n "$name" ] || die "the manual names no image"
trigger || name=localhost/$name
mkdir bin app
printf '#!/bin/sh\n[ "$1" = run ] || { echo 24.0.7; exit 0; }\necho "$@" > "%s/ran"; exit 125\n' "$W" > bin/docker; chmod +x bin/docker
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\n' > app/Kptfile
PATH=$W/bin:$PATH kpt fn eval app --image "$name" > log 2>&1; [ -f ran ] || { cat log; die "kpt did not start the stub"; }
ran=$(awk '{print $NF}' ran)
[ "$ran" = "$name" ] || fault "the manual names $name, and kpt pulls $ran"
