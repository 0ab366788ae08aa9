#!/bin/bash
# A user expects: I turned upstream's ConfigMap into a Secret. A key that upstream adds arrives there, as with Git's
# line merge, or the update needs a review.
# CONTROL=1 leaves out the trigger: it stays a ConfigMap.
. "$(dirname "$0")/../prelude.sh" || exit 2
settings() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  level: verbose\n  region: north\n  cache: 512Mi\n'; }
upstream; cd app; mkdir web; settings > web/settings.yaml; { workload Deployment web; printf '        envFrom:\n        - configMapRef:\n            name: web\n'; } > web/app.yaml; release v1.0.0
echo '  tls: strict' >> web/settings.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/web@v1.0.0" web; save get
trigger && sed -i 's/kind: ConfigMap/kind: Secret/; s/^data:/stringData:/; s/configMapRef/secretRef/' web/*.yaml; save edits
record $PKG update web@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && exit 0
[ $status = 0 ] || die "the update fails"
grep -q 'tls: strict' web/settings.yaml || fault "clean, but the new key is nowhere"
exit 0
