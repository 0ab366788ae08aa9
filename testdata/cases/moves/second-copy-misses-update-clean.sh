#!/bin/bash
# A user expects: after the team has replaced one upstream file with two copies of it, upstream's
# change reaches both copies, or the update names the one that it misses.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
catalog; mkdir app; workload Deployment worker > app/worker.yaml
printf 'resources:\n- worker.yaml\n' > app/kustomization.yaml; release v1.0.0
sed -i s/1.0.0/1.0.1/ app/worker.yaml; release v1.0.1
team; must get "$URL/app@v1.0.0" app; save get
copy() { sed "s/^  name: worker/&-$1/; s/app: worker/&-$1/" app/worker.yaml > app/worker-$1.yaml; echo "- worker-$1.yaml" >> app/kustomization.yaml; }
copy mail
trigger && { copy video; sed -i 's/^  selector:/  replicas: 4\n&/' app/worker-video.yaml; }
rm app/worker.yaml; sed -i '/^- worker.yaml/d' app/kustomization.yaml; save "one worker for each queue"
update app@v1.0.1
has app/worker-mail.yaml worker:1.0.1
needs_review warning
trigger && says 'worker-video: upstream changed it'
exit 0
