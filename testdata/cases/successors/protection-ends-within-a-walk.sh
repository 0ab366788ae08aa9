#!/bin/bash
# A user expects: a field stays protected in the steps of a walk that follow the renames of its resource.
. "$(dirname "$0")/../prelude.sh" || exit 2
publish() { { workload Deployment web | sed "0,/name: web/s//name: $1/"; echo "  replicas: $2"; } > app/deploy/web.yaml; release "$3"; }
upstream; publish web 1 v1.0.0; publish frontend 1 v1.0.1; publish site 2 v1.0.2; publish site 3 v1.0.3
get v1.0.0; sed -i 's/replicas: 1/replicas: 12/' app/web.yaml; save edit; git tag edited
must update app@v1.0.3 --walk --protect Deployment/web:spec.replicas
committed app/web.yaml 'replicas: 12'
git reset -q --hard edited; quietly protect --package app Deployment/web:spec.replicas; save protect
must update app@v1.0.3 --walk
committed app/web.yaml 'replicas: 12'; committed app/pkgupdate.yaml 'resource: Deployment/site'
exit 0
