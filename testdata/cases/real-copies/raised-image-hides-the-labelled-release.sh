#!/bin/bash
# A user expects: a robot raised only the image of a large copy of v1.5.3, whose version labels all still say
# v1.5.3. adopt finds v1.5.3, however long upstream's history is, so the update has no collision.
# CONTROL=1 leaves out the trigger: the image is not raised.
. "$(dirname "$0")/../prelude.sh" || exit 2
python3 -c 'print("\n".join(f"  page{n}: " + "filler " * 140 for n in range(420)))' > "$W/pages"
manifest() {
  printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: pages\ndata:\n'; cat "$W/pages"
  for name in alpha beta gamma; do printf -- '---\napiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: %s\n  labels:\n    app.kubernetes.io/version: %s\n' $name "$1"; done
  echo ---; workload Deployment store | sed "s/:1.0.0/:$2/"
}
upstream; rmdir app/deploy; cd app; number=0
step() { number=$((number + 1)); manifest "$1" "$1" > store.yaml; export GIT_AUTHOR_DATE="$((1700000000 + number * 3600)) +0000"; export GIT_COMMITTER_DATE=$GIT_AUTHOR_DATE; release "$1"; }
for minor in 0 1 2 3 4; do for patch in $(seq 0 14); do step v1.$minor.$patch; done; done
for patch in $(seq 0 14); do step v1.5.$patch; done
for minor in 6 7; do for patch in $(seq 0 14); do step v1.$minor.$patch; done; done
unset GIT_AUTHOR_DATE GIT_COMMITTER_DATE
cd "$W"; team; mkdir store; image=v1.5.3; trigger && image=v1.6.0
manifest v1.5.3 $image | sed 's/^spec:/spec:\n  replicas: 2/' > store/store.yaml; save copy
run adopt store "$U/app.git/store.yaml" || fault "the copy is refused"
grep -q 'v1.5.3$' store/Kptfile || fault "the base is not v1.5.3"
save adopt; run update store@v1.6.0 || fault "the update fails"
clean || fault "a needless stop"
exit 0
