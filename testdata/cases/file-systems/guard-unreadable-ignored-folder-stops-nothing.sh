#!/bin/bash
# What must hold: an ignored folder outside the packages that the user may not read, such as a database's volume,
# neither stops update --all nor makes it need a review.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir web queue; for p in web queue; do workload Deployment $p > $p/app.yaml; done; release v1.0.0
sed -i s/:1.0.0/:1.0.1/ web/app.yaml queue/app.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/web@v1.0.0" web; quietly get "$U/app.git/queue@v1.0.0" queue; echo one > notes.txt; save get
echo /volume/ > .gitignore; save ignore; mkdir volume; echo 'a: b' > volume/state.yaml
# Root can read everything, so it gives up that right.
unset TESTS_FORK_SERVER  # it would keep that right
AS=; [ "$(id -u)" = 0 ] && AS="setpriv --bounding-set -dac_override,-dac_read_search --inh-caps -all"
chmod 000 volume; record $AS $PKG update --all @v1.0.1 --fail-on-review; status=$?; chmod 755 volume
[ $status = 0 ] && grep -q :1.0.1 web/app.yaml && grep -q :1.0.1 queue/app.yaml || fault "the update stopped"
exit 0
