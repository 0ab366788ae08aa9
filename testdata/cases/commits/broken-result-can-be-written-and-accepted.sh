#!/bin/bash
# A user expects: without `--commit`, an update that breaks an overlay is written, so that the overlay can be repaired in the same commit.
# With it, a policy that names the check with `ignore` or `warn` still gets its commit. Needs kustomize.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need kustomize
catalog; mkdir api; workload_at Deployment api > api/api.yaml; release v1.0.0
rm api/api.yaml; workload_at Deployment api 1.0.1 > api/server.yaml; release v1.0.1
team; quietly get "$URL/api@v1.0.0" api; lists api/api.yaml > kustomization.yaml; save start
fresh() { cd "$W"; rm -rf try; cp -a team try; cd try || die cd; }
fresh; record $PKG update api@v1.0.1 && grep -q api:1.0.1 api/*.yaml || fault "the update is not written"
for action in ignore warn; do
  fresh; { policy; printf 'warnings:\n- {check: build-failed, then: %s}\n' $action; } > pkgupdate.policy; save policy
  record $PKG update api@v1.0.1 --commit && git grep -q api:1.0.1 HEAD -- api || fault "no commit with 'then: $action'"
done
exit 0
