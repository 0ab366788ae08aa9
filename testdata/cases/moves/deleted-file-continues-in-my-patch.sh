#!/bin/bash
# A user expects: a patch that the team deleted stays out of the build when upstream extends it, although
# the team has a patch of its own for that Deployment. Plain Git stops, and leaves the team's patch alone.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
catalog; mkdir web; workload Deployment web > web/deployment.yaml
{ header Deployment web; printf '  template:\n    spec:\n      containers:\n      - name: debugger\n        image: example.org/debugger:1.0.0\n'; } > web/debugger.yaml
printf 'resources:\n- deployment.yaml\npatches:\n- path: debugger.yaml\n' > web/kustomization.yaml; release v1.0.0
echo '      shareProcessNamespace: true' >> web/debugger.yaml; release v1.0.1
team; must get "$URL/web@v1.0.0" web; save get
mine=pool.yaml
{ header Deployment web; printf '  template:\n    spec:\n      nodeSelector:\n        pool: apps\n'; } > "web/$mine"
trigger && rm web/debugger.yaml; sed -i "s,debugger.yaml,$mine," web/kustomization.yaml; save ours; cp "web/$mine" "$W/before"
run update web@v1.0.1 || fault "the update fails"
[ "$(lines "web/$mine" | sed 's/ # kpt-merge.*//')" = "$(cat "$W/before")" ] || fault "upstream's change to the deleted patch was written into the team's patch"
grep -q debugger web/kustomization.yaml && fault "the deleted patch is listed again"
exit 0
