#!/bin/bash
# A user expects: when `setup` takes a folder's source from vendir.yml, it also takes the selection of files.
# That entry excludes upstream's test manifests, so a release that adds one neither brings it nor stops.
# vendored LINES OF THE ENTRY: commits what `vendir sync` gives for v1.0.0, and runs `setup`
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
vendored() {
  new_team; git remote add origin https://git.example.com/acme/team.git; mkdir -p vendor/relay
  git -C "$W/app" archive v1.0.0 deploy | tar x --strip-components=1 -C vendor/relay || die copy
  printf 'apiVersion: vendir.k14s.io/v1alpha1\nkind: Config\ndirectories:\n- path: vendor\n  contents:\n  - path: relay\n    git:\n      url: %s\n      ref: v1.0.0\n    newRootPath: deploy\n%b' "$URL" "$1" > vendir.yml
  save copy; cp vendir.yml "$W/vendir.before"
  record $PKG setup --host gitea --install-from git+https://git.example.com/tools/pkgupdate.git@v1.0.0 || { cat "$W/out"; die setup; }
}
catalog; mkdir deploy; workload Deployment relay > deploy/relay.yaml; workload Deployment queue > deploy/queue.yaml; release v1.0.0
sed -i s/1.0.0/1.0.1/ deploy/relay.yaml
trigger && workload Deployment load-test > deploy/load_test.yaml
release v1.0.1
vendored '    excludePaths:\n    - deploy/*_test.yaml\n'
[ -f vendor/relay/Kptfile ] || exit 0  # the folder is left to vendir
record $PKG update vendor/relay@v1.0.1 --minimum-release-age 0 || fault "the update fails"
grep -q relay:1.0.1 vendor/relay/relay.yaml || fault "not updated"
grep -rq load-test vendor/relay/*.yaml && fault "the update brings a Deployment that vendir.yml excludes"
exit 0
