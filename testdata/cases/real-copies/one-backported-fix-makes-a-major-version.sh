#!/bin/bash
# A user expects: a copy of v1.10.0 has one change that upstream made on that release's branch afterwards.
# The update to v1.11.0 is a minor one, and does not stop as a possible major version.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
manifest() { workload Deployment store | sed "s/:1.0.0/:v$1/"; printf '      - name: engine\n        image: example.org/engine:v%s\n' "$2"; }
on() { export GIT_AUTHOR_DATE="2024-$1T12:00:00Z" GIT_COMMITTER_DATE="2024-$1T12:00:00Z"; }
upstream; rmdir app/deploy; cd app; on 01-10; manifest 1.9.0 17.2.4 > store.yaml; release v1.9.0
on 02-10; git checkout -q -b release-1.10; manifest 1.10.0 17.2.5 > store.yaml; release v1.10.0
on 02-20; manifest 1.10.0 17.2.6 > store.yaml; save "a newer engine"
on 04-10; git checkout -q main; git checkout -q -b release-1.11; manifest 1.11.0 17.2.6 > store.yaml; release v1.11.0; git checkout -q main
on 05-10; cd "$W"; team; mkdir store; engine=17.2.5; trigger && engine=17.2.6
manifest 1.10.0 $engine | sed 's/^spec:/spec:\n  replicas: 2/' > store/store.yaml; save copy
quietly adopt store "$U/app.git/store.yaml"; save adopt; run update store@v1.11.0 || fault "the update fails"
grep -q 'store:v1.11.0' store/store.yaml || fault "the release is missing"
clean || fault "a needless stop"
exit 0
