#!/bin/bash
# A user expects: if their own overlay deploys a manifest from the package's `tests` folder, the report shows its changes.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
upstream; mkdir app/deploy/tests; map web 'size: small' > app/deploy/web.yaml
deployment load example.org/load:1.0.0 > app/deploy/tests/load.yaml; release v1.0.0
deployment load example.org/load:1.0.1 > app/deploy/tests/load.yaml; release v1.0.1
get v1.0.0; printf 'resources:\n- app/web.yaml\n' > kustomization.yaml
trigger && echo '- app/tests/load.yaml' >> kustomization.yaml; save overlay
must update app@v1.0.1
if trigger; then says 'load 1.0.0 → 1.0.1'; else says 'documentation and tests in 1 file'; fi
exit 0
