#!/bin/bash
# A user expects: if the team turned upstream's ConfigMap into a Secret of the same name, a key that upstream adds arrives there, or the update stops.
. "$(dirname "$0")/../prelude.sh" || exit 2
app() { workload Deployment feed feed:$1; printf '        envFrom:\n        - configMapRef: {name: feed}\n'; }
upstream; cd app; mkdir feed; app 1.0.0 > feed/app.yaml; { object v1 ConfigMap feed; printf 'data:\n  MODE: batch\n  SOURCE: feeds.example.com\n  INTERVAL: 90s\n'; } > feed/config.yaml; release v1.0.0
app 1.0.1 > feed/app.yaml; echo '  VERIFY_PEERS: always' >> feed/config.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/feed@v1.0.0" feed
trigger && sed -i 's/kind: ConfigMap/kind: Secret/; s/^data:/stringData:/; s/configMapRef/secretRef/' feed/config.yaml feed/app.yaml; save start
record $PKG update feed@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && trigger && exit 0
[ $status = 0 ] || fault "the update exits $status"
grep -q VERIFY_PEERS feed/config.yaml || fault "clean, but the new image runs without upstream's new setting"
exit 0
