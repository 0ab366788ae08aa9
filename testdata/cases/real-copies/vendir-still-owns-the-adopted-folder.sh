#!/bin/bash
# A user expects: after `setup`, one tool owns a folder. `vendir sync` deletes its folder and writes the version
# in vendir.yml, which would remove the Kptfile and take back every update. So `setup` leaves the folder alone,
# or vendir.yml changes, or removing the entry is one of the steps that `setup` gives the user.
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
sed -i s/1.0.0/1.0.1/ deploy/relay.yaml; release v1.0.1
vendored ''
[ -f vendor/relay/Kptfile ] || exit 0
trigger || { git rm -q vendir.yml; save "hand over"; }
record $PKG update vendor/relay@v1.0.1 --minimum-release-age 0 --fail-on-review || fault "the update stops"
cmp -s vendir.yml "$W/vendir.before" && ! grep -q -i vendir "$W/out" && fault "clean, but the next vendir sync takes the update back"
exit 0
