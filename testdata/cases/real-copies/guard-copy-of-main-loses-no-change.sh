#!/bin/bash
# A user expects: the team copied main between two releases, while it had the first one's image, and edited the copy
# after the second release. Upstream had meanwhile added a setting, and removed one that only main ever had.
# After an update the copy has the new setting and lacks the other, or the update is not clean.
. "$(dirname "$0")/../prelude.sh" || exit 2
on() { export GIT_AUTHOR_DATE="2024-$1T12:00:00Z" GIT_COMMITTER_DATE="2024-$1T12:00:00Z"; }
manifests() {
  workload Deployment relay | sed "s/:1.0.0/:v$1/"; shift
  printf -- '---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: relay\ndata:\n  mode: batch\n'
  for key; do echo "  $key: auto"; done
}
upstream; rmdir app/deploy; cd app; on 01-10; manifests 1.0.0 > relay.yaml; release v1.0.0
on 02-10; manifests 1.0.0 shards window retries trial > relay.yaml; save settings
on 03-10; manifests 1.1.0 shards window retries grace > relay.yaml; release v1.1.0
on 06-10; manifests 1.2.0 shards window retries grace > relay.yaml; release v1.2.0
on 04-10; cd "$W"; team; mkdir relay; manifests 1.0.0 shards window retries trial | sed 's/^spec:/spec:\n  replicas: 2/' > relay/relay.yaml; save copy
quietly adopt relay "$U/app.git/relay.yaml"; save adopt; run update relay@v1.2.0 || fault "the update fails"
clean || exit 0
grep -q grace relay/relay.yaml || fault "clean, but a new setting is missing"
grep -q trial relay/relay.yaml && fault "clean, but a setting that upstream removed stays"
exit 0
