#!/bin/bash
# What must hold: with `postRenderStrategy: nohooks`, a patch never sees a hook. A change of the hook stops nothing.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/chart-users.sh"
need helm
need kustomize
job() { printf 'apiVersion: batch/v1\nkind: Job\nmetadata:\n  name: migrate\n  annotations:\n    helm.sh/hook: pre-upgrade\nspec:\n%b  template:\n    spec:\n      restartPolicy: Never\n      containers:\n      - name: main\n        image: example.org/migrate:1.0.0\n' "$1"; }
upstream; cd app; mkdir -p relay/templates; printf 'apiVersion: v2\nname: relay\nversion: 1.4.0\n' > relay/Chart.yaml; echo 'replicas: 1' > relay/values.yaml
workload Deployment relay > relay/templates/deployment.yaml; job '  activeDeadlineSeconds: 60\n' > relay/templates/job.yaml
release v1.4.0; sed -i s/1.4.0/1.4.1/ relay/Chart.yaml; job '' > relay/templates/job.yaml; release v1.4.1
cd "$W"; team; quietly get "$U/app.git/relay@v1.4.0" relay
helm_release relay relay '' '  postRenderStrategy: nohooks\n  postRenderers:\n  - kustomize:\n      patches:\n      - target:\n          kind: Job\n        patch: |\n          - op: remove\n            path: /spec/activeDeadlineSeconds\n'
save fork
run update relay@v1.4.1 --fail-on-review || fault "the update stops"
exit 0
