#!/bin/bash
# A user expects: an update, the KRM function and a Git merge all report a copy, a version and a
# ConfigMap that stay behind.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
need kpt
version() {
  workload Deployment worker | sed "s/1.0.0/$1/" > app/worker.yaml
  workload DaemonSet agent | sed "s/^  name: agent/&\n  namespace: $2/" > app/agent.yaml
  artifact "$1" | sed 's|tag: |name: refs/tags/v|' > app/source.yaml
}
reports_all() { says 'worker-video: (upstream|one branch) changed'; says 'now references ConfigMap'; says 'ref.tag: it seems to have moved'; }
catalog; mkdir app; version 1.0.0 kube-system; release v1.0.0
version 1.0.1 agent-system; release v1.0.1
team_with_driver; must get "$URL/app@v1.0.0" app; save get
git checkout -q -b update; must update app@v1.0.1 --commit; git checkout -q main
for queue in mail video; do sed "s/^  name: worker/&-$queue/" app/worker.yaml > app/worker-$queue.yaml; done
rm app/worker.yaml; echo '  replicas: 4' >> app/worker-video.yaml
printf '        envFrom:\n        - configMapRef:\n            name: site\n' >> app/agent.yaml
map site 'UPLINK: eth1' | sed 's/^  name: site/&\n  namespace: kube-system/' > app/site.yaml
sed -i 's|name: refs/tags/|tag: |' app/source.yaml; save edits

must update app@v1.0.1 --dry-run; reports_all
kpt fn eval app --exec "$PKG fn" --truncate-output=false -- ref=v1.0.1 mode=plan > "$W/out" 2>&1; reports_all
git reset -q --hard; : > "$W/out"
if ! record git merge update; then  # the driver sees one file, so it leaves the deleted field open
  git checkout -q --ours app/source.yaml; git add -A; record git commit --no-edit
fi
update_committed app v1.0.1; reports_all
exit 0
