#!/bin/bash
# What must hold: if a `git` entry writes several charts, its patterns still apply to one that is adopted alone.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
upstream; rmdir app/deploy; cd app; mkdir -p charts/relay/templates; printf 'apiVersion: v2\nname: relay\nversion: 1.0.0\n' > charts/relay/Chart.yaml; echo 'replicas: 1' > charts/relay/values.yaml
workload Deployment relay > charts/relay/templates/relay.yaml; workload Deployment queue > charts/relay/templates/queue.yaml; release v1.0.0
sed -i s/1.0.0/1.0.1/ charts/relay/Chart.yaml charts/relay/templates/relay.yaml; workload Deployment demo > charts/relay/templates/demo.yaml; release v1.0.1
cd "$W"; team; mkdir -p helm/all
git -C "$W/app" archive v1.0.0 charts | tar x --strip-components=1 -C helm/all || die copy
printf 'apiVersion: vendir.k14s.io/v1alpha1\nkind: Config\ndirectories:\n- path: helm/all\n  contents:\n  - path: .\n    git:\n      url: %s\n      ref: v1.0.0\n    includePaths: ["charts/relay/**"]\n    excludePaths: ["charts/*/templates/demo.yaml"]\n    newRootPath: charts\n' "$U/app.git" > vendir.yml
save copy; quietly adopt helm/all/relay "$U/app.git/charts/relay@v1.0.0"; git rm -q vendir.yml; save adopted
run update helm/all/relay@v1.0.1 --fail-on-review || fault "the update fails or stops"
grep -q relay:1.0.1 helm/all/relay/templates/relay.yaml || fault "the new image is missing"
[ ! -e helm/all/relay/templates/demo.yaml ] || fault "an excluded file arrives"
exit 0
