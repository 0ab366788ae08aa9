#!/bin/bash
# A user expects: a copy of v0.8.0 has a fix that upstream made on main, where the images are `latest`.
# The update to v0.9.0 raises the images without a collision: the copy's v0.8.0 is no edit of the team's.
# CONTROL=1 leaves out the trigger: the copy lacks the fix.
. "$(dirname "$0")/../prelude.sh" || exit 2
on() { export GIT_AUTHOR_DATE="2024-$1T12:00:00Z" GIT_COMMITTER_DATE="2024-$1T12:00:00Z"; }
manifests() {  # tag, fixed, extended
  workload Deployment tuner | sed "s/:1.0.0/:$1/"
  [ "$2" = no ] || { echo '        env:'; for name in A B C D E F; do printf '        - name: LIMIT_%s\n          value: low%s\n' $name $name; done; }
  printf -- '---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: tuner\ndata:\n  mode: grid\n'
  for number in $(seq 200); do echo "  step$number: plain"; done
  [ "$3" = no ] || for key in shards window retries buffer; do echo "  $key: auto"; done
}
upstream; rmdir app/deploy; cd app; on 01-10; manifests latest no no > tuner.yaml; save start
on 02-10; git checkout -q -b release-0.8; manifests v0.8.0 no no > tuner.yaml; release v0.8.0; git checkout -q main
on 03-10; manifests latest yes no > tuner.yaml; save "set limits"
on 04-10; manifests latest yes yes > tuner.yaml; save "more settings"
on 06-10; git checkout -q -b release-0.9; manifests v0.9.0 yes yes > tuner.yaml; release v0.9.0; git checkout -q main
on 05-10; cd "$W"; team; mkdir tuner; fixed=no; trigger && fixed=yes
manifests v0.8.0 $fixed no > tuner/tuner.yaml; save copy
quietly adopt tuner "$U/app.git/tuner.yaml"; save adopt; run update tuner@v0.9.0 || fault "the update fails"
grep -q 'tuner:v0.9.0' tuner/tuner.yaml && grep -q shards tuner/tuner.yaml || fault "the release is missing"
[ "$(grep -c LIMIT_A tuner/tuner.yaml)" = 1 ] || fault "the fix is lost or repeated"
clean || fault "a needless stop"
exit 0
