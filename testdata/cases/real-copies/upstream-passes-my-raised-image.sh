#!/bin/bash
# A user expects: the team, or its robot, raised a sidecar from 2.0.4 to 2.0.5. Upstream goes on to 2.2.2.
# The update takes 2.2.2 and is clean: both sides only went forward, and upstream went further.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
manifest() { workload Deployment driver | sed "s/:1.0.0/:v$1/"; printf '      - name: helper\n        image: example.org/helper:v%s\n' "$2"; }
upstream; rmdir app/deploy; cd app; manifest 3.3.0 2.0.4 > driver.yaml; release v3.3.0; manifest 3.4.0 2.2.2 > driver.yaml; release v3.4.0
cd "$W"; team; mkdir driver; own=2.0.4; trigger && own=2.0.5
manifest 3.3.0 $own | sed 's/^spec:/spec:\n  replicas: 2/' > driver/driver.yaml; save copy
quietly adopt driver "$U/app.git/driver.yaml"; save adopt; run update driver@v3.4.0 || fault "the update fails"
grep -q 'helper:v2.2.2' driver/driver.yaml || fault "the sidecar is old"
clean || fault "a needless stop"
exit 0
