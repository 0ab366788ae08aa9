#!/bin/bash
# A user expects: a resource that they edited by hand is not deleted without a question. Here the
# edit equals what a step writes, but that step selects only other resources.
. "$(dirname "$0")/../prelude.sh" || exit 2
U=https://git.example.com/acme/app.git/deploy
upstream
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\n' > app/deploy/Kptfile
printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: web\n' > app/deploy/web.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: history\ndata:\n  days: "30"\n' > app/deploy/history.yaml
release v1.0.0; rm app/deploy/history.yaml; release v1.0.1
team; must get $U@v1.0.0 app
trigger && printf 'pipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/set-labels:v0.2.0\n    configMap: {backup: daily}\n    selectors:\n    - kind: ServiceAccount\n' >> app/Kptfile
must render app; grep -q backup app/history.yaml && die "the step ignored its selector"
sed -i 's/^  name: history/&\n  labels:\n    backup: daily/' app/history.yaml; save edit
run update app@v1.0.1
[ ! -e app/history.yaml ] && grep -q 'Verdict: clean' "$W/out" && fault "clean, but the edited resource is gone"
exit 0
