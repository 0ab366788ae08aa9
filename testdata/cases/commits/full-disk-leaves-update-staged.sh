#!/bin/bash
# A user expects: if the disk fills up during update --commit, the package is as before, at the latest after recover.
# CONTROL=1 leaves out the trigger.
if [ -z "${OWN_MOUNTS:-}" ]; then unshare -rm true || exit 2; OWN_MOUNTS=1 exec unshare -rm bash "$0"; fi
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
unset TESTS_FORK_SERVER  # it does not see these mounts
catalog; mkdir web queue; for p in web queue; do workload Deployment $p > $p/app.yaml; done; release v1.0.0
sed -i s/:1.0.0/:1.0.1/ web/app.yaml queue/app.yaml; release v1.0.1
team; quietly get "$URL/web@v1.0.0" web; quietly get "$URL/queue@v1.0.0" queue; echo one > notes.txt; save get

mkdir "$W/small"; mount -t tmpfs -o size=2m none "$W/small" || die mount
trap 'cd /; umount "$W/small"; clean_up' EXIT
cp -a "$W/team" "$W/small/team" && cd "$W/small/team" || die copy
if trigger; then hook 'cat /dev/zero > "$W/small/filler"; exit 0'; else hook 'exit 1'; fi
record $PKG update web@v1.0.1 --commit
refused rollback-failed
rm -f "$W/small/filler"; record $PKG recover web
[ -z "$(git status --porcelain)" ] || fault "the update is still there: $(git status --porcelain | xargs)"
exit 0
