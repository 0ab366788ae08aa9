#!/bin/bash
# A user expects: a patch of a chart is clean if a flag only restates its appVersion.
. "$(dirname "$0")/../prelude.sh" || exit 2
export GIT_AUTHOR_DATE='2024-01-01T12:00:00Z' GIT_COMMITTER_DATE='2024-01-01T12:00:00Z'
team() { git init -q team && cd team || die init; printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nverdict: strict\npreferNewer: true\n' > pkgupdate.policy; }
dep() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\n  namespace: infra\nspec:\n  replicas: 1\n  selector:\n    matchLabels: {app: %s}\n  template:\n    metadata:\n      labels: {app: %s}\n    spec:\n      containers:\n      - name: main\n        image: registry.example.com/acme/%s:%s\n        args:\n        - --port=80\n' $1 $1 $1 $1 $2; shift 2; for a; do echo "        - $a"; done; }
serve() { serve_folder "$W/www"; H=http://127.0.0.1:$PORT; }
need helm; mkdir -p www app/templates; serve
for v in 0 1; do
  printf 'apiVersion: v2\nname: app\nversion: 4.0.%s\nappVersion: v1.2.%s\n' $v $v > app/Chart.yaml
  { dep app v1.2.$v; echo "        - --agent=app-1.2.$v"; } > app/templates/app.yaml
  tar czf www/app-4.0.$v.tgz app
done
helm repo index www --url $H || die index
team; $PKG get --chart $H/app@4.0.0 app > /dev/null || die get; save get
$PKG update app@4.0.1 | tee ../out
grep -q 'Verdict: clean' ../out || fault "the program's own number stops it"
