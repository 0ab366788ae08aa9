#!/bin/bash
# A user expects: `update relay @v1.0.1`, with the space that tab completion leaves, takes v1.0.1 or writes nothing.
# The package follows a branch, which is at version 2.
# CONTROL=1 leaves out the trigger: the space.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commands.sh"
publish() { workload Deployment relay | sed "s/:1.0.0/:$1/" > relay/app.yaml; release "v$1"; }
catalog; mkdir relay; publish 1.0.0
team; quietly get "$URL/relay@main" relay; save get
cd "$W/catalog.git"; publish 1.0.1; publish 2.0.0; cd "$W/team"
if trigger; then record $PKG update relay @v1.0.1; else record $PKG update relay@v1.0.1; fi; status=$?
[ $status = 0 ] && grep -q relay:1.0.1 relay/app.yaml && exit 0
[ $status != 0 ] && [ -z "$(git status --porcelain)" ] && exit 0
fault "v1.0.1 was asked for, and the package has $(grep -o 'relay:.*' relay/app.yaml)"
