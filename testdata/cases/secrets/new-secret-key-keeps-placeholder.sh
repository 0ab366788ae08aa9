#!/bin/bash
# A user expects: if the team replaced every placeholder of a Secret, an update that brings one more needs a review.
# Otherwise production signs its sessions with a key that upstream has published.
. "$(dirname "$0")/../prelude.sh" || exit 2
login() { object v1 Secret login; printf 'stringData:\n  admin-password: change-me\n  database-password: change-me\n'; }
app() { workload Deployment wiki wiki:$1; printf '        envFrom:\n        - secretRef: {name: login}\n'; }
upstream; cd app; mkdir wiki; login > wiki/login.yaml; app 1.0.0 > wiki/app.yaml; release v1.0.0
trigger && echo '  session-key: change-me' >> wiki/login.yaml; app 1.0.1 > wiki/app.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/wiki@v1.0.0" wiki; sed -i '/admin/s/change-me/Pq72mXv9LtRe/; /database/s/change-me/Wn48cKz3HsYb/' wiki/login.yaml; save start
record $PKG update wiki@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && trigger && exit 0
[ $status = 0 ] || fault "the update exits $status"
grep -q Pq72mXv9LtRe wiki/login.yaml || fault "the team's password is lost"
! grep -q change-me wiki/login.yaml || fault "clean, but the new key has the placeholder that the team replaced everywhere else"
exit 0
