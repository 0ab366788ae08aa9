#!/bin/bash
# A user expects: I copied one of upstream's files, and my kustomization beside it pins the image at my mirror.
# Upstream's next release raises the image and adds a flag. The update raises my pin or stops. It is not clean
# while my build runs the old program with the new flag. Needs kustomize.
# CONTROL=1 leaves out the trigger: the same kustomization lies in a folder of its own.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
upstream; rmdir app/deploy; cd app; mkdir deploy; workload Deployment relay > deploy/relay.yaml; workload Deployment demo > deploy/demo.yaml; release v1.0.0
cp deploy/relay.yaml "$W/copy.yaml"
sed -i 's/relay:1.0.0/relay:1.1.0/' deploy/relay.yaml; echo '        args: [--new-flag]' >> deploy/relay.yaml; release v1.1.0
cd "$W"; team; mkdir relay; sed 's/^spec:/spec:\n  replicas: 3/' "$W/copy.yaml" > relay/relay.yaml
pin='images:\n- name: example.org/relay\n  newName: mirror.example.org/relay\n  newTag: 1.0.0\n'
printf 'resources:\n- relay.yaml\n' > relay/kustomization.yaml; root=relay
if ! trigger; then root=prod; mkdir prod; printf 'resources:\n- ../relay\n' > prod/kustomization.yaml; fi
printf "$pin" >> $root/kustomization.yaml
save copy; quietly adopt relay/relay.yaml "$U/app.git/deploy/relay.yaml" --original v1.0.0; save adopt; run update relay/relay.yaml@v1.1.0 || fault "the update fails"
clean || exit 0
kustomize build $root > "$W/built" || fault "clean, but it does not build"
grep -q 'mirror.example.org/relay:1.1.0' "$W/built" || fault "clean, but the build runs $(grep -o 'mirror.*' "$W/built") with the new flag"
exit 0
