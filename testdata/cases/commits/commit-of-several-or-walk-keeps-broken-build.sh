#!/bin/bash
# A user expects: `--one-commit` and `--walk` do not end with exit 0 at a commit that is known not to build.
# A walk may keep its commits if it fails. Upstream renames a file that the team's kustomization lists. Needs kustomize.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need kustomize
catalog; mkdir api jobs; workload_at Deployment api > api/api.yaml; workload_at Deployment cron > jobs/cron.yaml; release v1.0.0
workload_at Deployment api 1.0.1 > api/api.yaml; workload_at Deployment cron 1.0.1 > jobs/cron.yaml
trigger && git mv api/api.yaml api/server.yaml; release v1.0.1
team; quietly get "$URL/api@v1.0.0" api; quietly get "$URL/jobs@v1.0.0" jobs; lists api/api.yaml jobs/cron.yaml > kustomization.yaml; save start
check() { rm -rf "$W/try"; cp -a "$W/team" "$W/try"; cd "$W/try" || die cd; record $PKG update "$@"; status=$?
  checkout_head; if kustomize build "$W/head" > "$W/built" 2>> "$W/out"; then
    grep -q api:1.0.1 "$W/built" || { trigger && [ $status != 0 ]; } || bad="$bad [$*: exit $status without the update]"
  elif [ $status = 0 ] || [ "$2" != --walk ]; then bad="$bad [$*: exit $status, and HEAD does not build]"; fi; cd "$W"; }
bad=; check api@v1.0.1 jobs@v1.0.1 --one-commit; check api@v1.0.1 --walk
[ -z "$bad" ] || fault "$bad"
exit 0
