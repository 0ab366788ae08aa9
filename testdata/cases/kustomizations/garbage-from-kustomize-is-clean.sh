#!/bin/bash
# A user expects: if the kustomize on PATH prints a message instead of resources and exits 0, the update is not
# clean. With a working kustomize it needs a review, since the overlay's patch no longer applies.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need kustomize
catalog; mkdir shop; printf 'resources:\n- web.yaml\n' > shop/kustomization.yaml
{ workload Deployment web; printf '  revisionHistoryLimit: 3\n'; } > shop/web.yaml; release v1.0.0
workload Deployment web > shop/web.yaml; release v1.0.1
team; quietly get "$URL/shop@v1.0.0" shop; mkdir prod
printf 'resources:\n- ../shop\npatches:\n- target:\n    kind: Deployment\n  patch: |\n    - op: remove\n      path: /spec/revisionHistoryLimit\n' > prod/kustomization.yaml; save get
kustomize build prod > /dev/null || die build
mkdir "$W/bin"; printf '#!/bin/sh\necho "Please choose a version first"\n' > "$W/bin/kustomize"; chmod +x "$W/bin/kustomize"
trigger && PATH=$W/bin:$PATH
record $PKG update shop@v1.0.1 --fail-on-review && fault "clean, although nothing was built and the overlay is broken"
exit 0
