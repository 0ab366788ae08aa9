#!/bin/bash
# A user expects: the team went back from upstream's sidecar 2.0.4 to 2.0.1. When upstream goes on to 2.2.2,
# that is still a question.
. "$(dirname "$0")/../prelude.sh" || exit 2
manifest() { workload Deployment driver | sed "s/:1.0.0/:v$1/"; printf '      - name: helper\n        image: example.org/helper:v%s\n' "$2"; }
upstream; rmdir app/deploy; cd app; manifest 3.3.0 2.0.4 > driver.yaml; release v3.3.0; manifest 3.4.0 2.2.2 > driver.yaml; release v3.4.0
cd "$W"; team; mkdir driver; manifest 3.3.0 2.0.1 > driver/driver.yaml; save copy
quietly adopt driver "$U/app.git/driver.yaml"; save adopt; run update driver@v3.4.0 || fault "the update fails"
clean && fault "the update is clean"
exit 0
