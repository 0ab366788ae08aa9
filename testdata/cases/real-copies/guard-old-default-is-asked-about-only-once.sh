#!/bin/bash
# A user expects: the team copied v1.1.0 and set one value back to the default of v1.0.0. The first update may ask
# about it, but does not change it silently. The second update is clean.
. "$(dirname "$0")/../prelude.sh" || exit 2
manifests() {
  printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: store\ndata:\n  managers: %s\n' "$2"
  [ "$1" = 1.0.0 ] || for key in shards window retries buffer flush grace; do echo "  $key: auto"; done
  echo ---; workload Deployment store | sed "s/:1.0.0/:v$1/"
}
upstream; rmdir app/deploy; cd app; manifests 1.0.0 one > store.yaml; release v1.0.0
for version in 1.1.0 1.2.0 1.3.0; do manifests $version two > store.yaml; release v$version; done
cd "$W"; team; mkdir store; manifests 1.1.0 one > store/store.yaml; save copy
quietly adopt store "$U/app.git/store.yaml"; save adopt; run update store@v1.2.0 || fault "the update fails"
grep -q 'managers: two' store/store.yaml && clean && fault "clean, but the team's value is gone"
sed -i 's/managers: two/managers: one/' store/store.yaml; save update; run update store@v1.3.0 || fault "the update fails"
grep -q 'managers: one' store/store.yaml || fault "the second update changes the team's value"
clean || fault "the second update asks again"
exit 0
