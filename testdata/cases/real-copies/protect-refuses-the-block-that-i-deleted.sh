#!/bin/bash
# A user expects: I deleted a block of a chart's values, and upstream changes that block in each release.
# After the first collision, I protect the place by the name in the report, as the manual says. It does not collide again.
# It is also right if such a change never collides. CONTROL=1 leaves out the trigger: I changed the value, and did not delete it.
. "$(dirname "$0")/../prelude.sh" || exit 2
chart() {
  printf 'apiVersion: v2\nname: relay\nversion: 1.4.%s\n' "$1" > relay/Chart.yaml
  printf 'replicas: 1\ndashboard:\n  revision: %s\n' "1$1" > relay/values.yaml
}
collisions() { python3 -c 'import json, sys; [print(d["file"], d["path"]) for d in json.load(open(sys.argv[1]))["decisions"] if d["kind"] == "collision"]' "$W/out"; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates; workload Deployment relay > relay/templates/deployment.yaml
chart 0; release v1.4.0; cp -r relay "$W/copy"; chart 1; release v1.4.1; chart 2; release v1.4.2
sed -i s/1.4.2/1.4.3/ relay/Chart.yaml; release v1.4.3
cd "$W"; team; cp -r "$W/copy" relay
if trigger; then echo 'replicas: 1' > relay/values.yaml; else sed -i 's/revision: 10/revision: 7/' relay/values.yaml; fi
cp relay/values.yaml "$W/mine"; save copy; quietly adopt relay "$U/app.git/relay" --original v1.4.0; save adopt
$PKG update relay@v1.4.1 --on-conflict local --format json > "$W/out" || fault "the update fails"; place=$(collisions)
[ -z "$place" ] || run protect --package relay $place || fault "protect refuses \`$place\`, which the report names"
save first; run update relay@v1.4.2 || fault "the update fails"
clean || fault "the question returns"
save second; run update relay@v1.4.3 || fault "the update fails"
clean || fault "the protection stops a release that leaves the block alone"
cmp -s relay/values.yaml "$W/mine" || fault "my edit is lost"
exit 0
