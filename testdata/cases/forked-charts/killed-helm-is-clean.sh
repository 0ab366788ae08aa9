#!/bin/bash
# A user expects: if helm is killed while it renders a forked chart, as on a runner that is short of memory,
# the update is not clean. With a working helm it needs a review, since the new memory request exceeds the
# limit.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
catalog; mkdir -p relay/templates
printf 'apiVersion: v2\nname: relay\nversion: 1.0.0\n' > relay/Chart.yaml
{ workload Deployment relay; printf '        resources:\n          requests:\n            memory: {{ .Values.memory }}\n          limits:\n            memory: 256Mi\n'; } > relay/templates/deployment.yaml
echo 'memory: 128Mi' > relay/values.yaml; release v1.0.0
echo 'memory: 512Mi' > relay/values.yaml; release v1.0.1
team; quietly get "$URL/relay@v1.0.0" relay; save get
mkdir "$W/bin"; printf '#!/bin/sh\nkill -9 $$\n' > "$W/bin/helm"; chmod +x "$W/bin/helm"
trigger && PATH=$W/bin:$PATH
record $PKG update relay@v1.0.1 --fail-on-review && fault "clean, although helm died and the pod is invalid"
grep -q 128Mi relay/values.yaml || fault "the refused update wrote files"
exit 0
