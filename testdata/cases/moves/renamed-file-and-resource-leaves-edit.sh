#!/bin/bash
# A user expects: an edit follows a file that upstream renamed together with its resource, so that the
# workload runs once. Plain Git merges this cleanly.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
long() { workload Deployment "$1" lookup; printf '        env:\n        - name: SHARDS\n          value: "4"\n        - name: LOG_FORMAT\n          value: json\n        ports:\n        - containerPort: 8080\n        resources:\n          limits:\n            memory: 1Gi\n'; }
catalog; mkdir app; long finder > app/finder.yaml
printf 'resources:\n- finder.yaml\n' > app/kustomization.yaml; release v1.0.0
file=finder.yaml; trigger && file=indexer.yaml
rm app/finder.yaml; long indexer > app/$file; sed -i s/finder.yaml/$file/ app/kustomization.yaml; release v1.0.1
team; must get "$URL/app@v1.0.0" app; save get
sed -i s/1Gi/4Gi/ app/finder.yaml; save memory
run update app@v1.0.1 || fault "the update fails"
[ "$(cat app/*.yaml | grep -c '^kind: Deployment')" = 1 ] || fault "the workload is there twice"
grep -q 4Gi app/$file || fault "the edit did not follow"
exit 0
