#!/bin/bash
# A user expects: I copied one of the many components in upstream's folder. A release leaves my files as they are,
# and its changelog marks a change of a different component, which it names. My update goes through.
# CONTROL=1 leaves out the trigger: the entry is not marked.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; rmdir app/deploy; cd app; mkdir deploy; for name in relay grapher pager; do workload Deployment $name > deploy/$name.yaml; done
printf '## 0.4.0 / 2025-01-01\n\n* [FEATURE] First release\n' > CHANGELOG.md; release v0.4.0; cp deploy/relay.yaml "$W/copy.yaml"
mark=ENHANCEMENT; trigger && mark=CHANGE
sed -i "1i ## 0.5.0 / 2025-02-01\n\n* [$mark] Give grapher more memory\n" CHANGELOG.md
printf '        resources:\n          limits:\n            memory: 1Gi\n' >> deploy/grapher.yaml; release v0.5.0
cd "$W"; team; mkdir relay; sed 's/^spec:/spec:\n  replicas: 3/' "$W/copy.yaml" > relay/relay.yaml
save copy; quietly adopt relay/relay.yaml "$U/app.git/deploy/relay.yaml" --original v0.4.0; save adopt; run update relay/relay.yaml@v0.5.0 || fault "the update fails"
clean || fault "a needless stop"
exit 0
