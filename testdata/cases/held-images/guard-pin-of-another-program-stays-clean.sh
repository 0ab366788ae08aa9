#!/bin/bash
# A user expects: my pin of a sidecar image that upstream leaves at `latest` stops nothing, if its number is not the package's.
. "$(dirname "$0")/../prelude.sh" || exit 2
publish() { { workload Deployment shop shop:$1; printf '      - name: sidecar\n        image: example.org/toolbox:latest\n'; } > shop/app.yaml; release v$1; }
upstream; rmdir app/deploy; cd app; mkdir shop; publish 1.0.0; publish 1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; sed -i s/toolbox:latest/toolbox:7.36.1/ shop/app.yaml; save ours
run update shop@v1.0.1 --fail-on-review || fault "the update stops"
grep -q toolbox:7.36.1 shop/app.yaml && grep -q shop:1.0.1 shop/app.yaml || fault "an image is wrong"
exit 0
