#!/bin/bash
# A user expects: update --all does not succeed without a word about a committed package whose folder they may not
# read. It may fail, or name the folder.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir web queue; for p in web queue; do workload Deployment $p > $p/app.yaml; done; release v1.0.0
sed -i s/:1.0.0/:1.0.1/ web/app.yaml queue/app.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/web@v1.0.0" web; quietly get "$U/app.git/queue@v1.0.0" queue; echo one > notes.txt; save get
# Root can read everything, so it gives up that right.
unset TESTS_FORK_SERVER  # it would keep that right
AS=; [ "$(id -u)" = 0 ] && AS="setpriv --bounding-set -dac_override,-dac_read_search --inh-caps -all"
trigger && { chmod 000 queue; $AS ls queue 2> /dev/null && die "the folder can be read"; }
for command in 'update --all @v1.0.1' status outdated check; do
  : > "$W/out"; record $AS $PKG $command; status=$?
  if trigger; then
    [ $status != 0 ] && grep -qE 'queue cannot be read|at: queue/' "$W/out" || fault "$command skips the package"
  fi
done
chmod 755 queue; updated web v1.0.1
exit 0
