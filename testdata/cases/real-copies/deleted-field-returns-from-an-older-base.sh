#!/bin/bash
# A user expects: the team copied v1.2.0, as its image and labels say, and deleted a field that v1.1.0 had added.
# After adopt and an update the field is still gone, or the update is not clean.
# CONTROL=1 leaves out the trigger: the field is in every release.
. "$(dirname "$0")/../prelude.sh" || exit 2
manifest() {
  workload Deployment watcher | sed "s/:1.0.0/:v$1/; 4a\\  labels:\n    helm.sh/chart: watcher-$1\n    app.kubernetes.io/version: v$1"
  [ "$2" = without ] || echo '      priorityClassName: platform'
}
upstream; rmdir app/deploy; cd app; first=with; trigger && first=without
manifest 1.0.0 $first > watcher.yaml; release v1.0.0
for version in 1.1.0 1.2.0; do manifest $version with > watcher.yaml; release v$version; done
cd "$W"; team; mkdir watcher; manifest 1.2.0 without > watcher/watcher.yaml; save copy
run adopt watcher "$U/app.git/watcher.yaml" || fault "the copy is refused"
save adopt
cd "$W/app"; manifest 1.3.0 with > watcher.yaml; release v1.3.0; cd "$W/team"
run update watcher@v1.3.0 --prefer-newer  # as `setup` configures it || fault "the update fails"
grep -q 'watcher:v1.3.0' watcher/watcher.yaml || fault "the release is missing"
grep -q priorityClassName watcher/watcher.yaml && clean && fault "clean, but the deleted field returned"
exit 0
