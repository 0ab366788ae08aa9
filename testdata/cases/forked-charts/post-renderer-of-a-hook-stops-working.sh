#!/bin/bash
# A user expects: an update stops if it breaks a patch in `postRenderers`, also one for a hook.
# Since helm-controller 1.6, Flux passes hooks to post-renderers by default. The team's JSON patch removes a field
# of the migration Job, which upstream then drops. The upgrade fails.
# CONTROL=1 makes the Job an ordinary resource, and expects the stop that it gets today.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/chart-users.sh"
need helm
need kustomize
job() {
  printf 'apiVersion: batch/v1\nkind: Job\nmetadata:\n  name: migrate\n'
  trigger && printf '  annotations:\n    helm.sh/hook: pre-upgrade\n'
  printf 'spec:\n%b  template:\n    spec:\n      restartPolicy: Never\n      containers:\n      - name: main\n        image: example.org/migrate:1.0.0\n' "$1"
}
upstream; cd app; mkdir -p relay/templates; printf 'apiVersion: v2\nname: relay\nversion: 1.4.0\n' > relay/Chart.yaml; echo 'replicas: 1' > relay/values.yaml
workload Deployment relay > relay/templates/deployment.yaml; job '  activeDeadlineSeconds: 60\n' > relay/templates/job.yaml
release v1.4.0; sed -i s/1.4.0/1.4.1/ relay/Chart.yaml; job '' > relay/templates/job.yaml; release v1.4.1
cd "$W"; team; quietly get "$U/app.git/relay@v1.4.0" relay
helm_release relay relay '' '  postRenderers:\n  - kustomize:\n      patches:\n      - target:\n          kind: Job\n          name: migrate\n        patch: |\n          - op: remove\n            path: /spec/activeDeadlineSeconds\n'
save fork
run update relay@v1.4.1 --fail-on-review; status=$?
[ $status = 3 ] && grep -q -e stale-override -e build-failed "$W/out" && exit 0
[ $status = 0 ] || fault "the update fails, or stops for another reason"
mkdir "$W/post"; helm template relay relay > "$W/post/all.yaml"
printf 'resources: [all.yaml]\npatches:\n- target: {kind: Job, name: migrate}\n  patch: |\n    - op: remove\n      path: /spec/activeDeadlineSeconds\n' > "$W/post/kustomization.yaml"
record kustomize build "$W/post" || fault "clean, but the post-renderer now fails"
exit 0
