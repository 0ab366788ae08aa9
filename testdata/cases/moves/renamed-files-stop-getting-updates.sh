#!/bin/bash
# A user expects: files that the team only renamed keep getting upstream's changes, also if two of them
# define the same resource, as an all-in-one file and a single manifest do. Plain Git does that.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
catalog; mkdir app; workload Deployment app > app/deployment.yaml
{ printf 'apiVersion: v1\nkind: Namespace\nmetadata:\n  name: app\n---\n'; workload Deployment app; } > app/install.yaml; release v1.0.0
sed -i s/1.0.0/1.0.1/ app/*.yaml; release v1.0.1
team; must get "$URL/app@v1.0.0" app; save get
git mv app/install.yaml app/app-install.yaml; trigger && git mv app/deployment.yaml app/app-deployment.yaml; save names
run update app@v1.0.1 || fault "the update fails"
grep -l app:1.0.0 app/*.yaml >> "$W/out" && fault "a renamed file keeps the old image"
exit 0
