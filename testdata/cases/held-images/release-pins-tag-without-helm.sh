#!/bin/bash
# A user expects: a review if a HelmRelease pins the tag of a forked chart, also if nothing is rendered.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/held-images/helpers.bash" || exit 2
fork_chart
printf 'apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata:\n  name: notes\nspec:\n' > release.yaml
echo '  chart: {spec: {chart: ./app, sourceRef: {kind: GitRepository, name: flux-system}}}' >> release.yaml
trigger && echo '  values: {image: {tag: 2.1.0}}' >> release.yaml
save release
printf '#!/bin/sh\nexit 127\n' > "$W/stub/helm"; chmod +x "$W/stub/helm"
must update app@v1.0.1; needs_review held-image; has app/Chart.yaml 2.1.4
