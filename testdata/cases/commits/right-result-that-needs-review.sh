#!/bin/bash
# A user expects: `update --commit` commits a working result although it needs a review. Here it is a major release
# with a new privilege, a changed selector, a collision that upstream wins, and a rename that the team's edit follows. Needs kustomize.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need kustomize
catalog; mkdir agent; { workload_at Deployment probe; args --interval=10s --level=info --port=80; } > agent/app.yaml
{ workload_at Deployment sink; args --size=1; } > agent/sink.yaml; lists app.yaml sink.yaml > agent/kustomization.yaml; release v1.0.0
{ workload_at Deployment probe 2.0.0 | sed 's/name: probe/name: watcher/'; args --interval=10s --level=info --port=80; echo '      hostNetwork: true'; } > agent/app.yaml
{ workload_at Deployment sink | sed 's/app: sink/app: drain/'; args --size=3; } > agent/sink.yaml; release v2.0.0
team; quietly get "$URL/agent@v1.0.0" agent; sed -i s/level=info/level=debug/ agent/app.yaml; sed -i s/size=1/size=2/ agent/sink.yaml; save start
record $PKG update agent@v2.0.0 --commit || fault "the update exits $?"
checkout_head; kustomize build "$W/head/agent" > "$W/built" || fault "HEAD does not build"
grep -q probe:2.0.0 "$W/built" && grep -q level=debug "$W/built" || fault "the update is not committed with the team's edit"
exit 0
