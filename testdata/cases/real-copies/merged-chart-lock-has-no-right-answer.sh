#!/bin/bash
# A user expects: `helm dependency build` works after an update, or the report gives the Helm command that
# repairs the lock. The team added a dependency, and upstream raised its own. Neither side's digest fits.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need helm
part() { mkdir -p "$W/parts/$1"; printf 'apiVersion: v2\nname: %s\nversion: %s\n' $1 $2 > "$W/parts/$1/Chart.yaml"; }
need() { printf -- '- name: %s\n  version: %s\n  repository: file://%s/parts/%s\n' $1 $2 "$W" $1; }
lock() { helm dependency update relay > "$W/log" 2>&1 || die "the lock"; rm -r relay/charts; }
catalog; mkdir -p relay/templates; workload Deployment relay > relay/templates/deployment.yaml; echo 'replicas: 1' > relay/values.yaml
chart() { part cache $1; { printf 'apiVersion: v2\nname: relay\nversion: %s\ndependencies:\n' $1; need cache $1; } > relay/Chart.yaml; lock; }
chart 1.0.0; release v1.0.0; chart 1.0.1; release v1.0.1
new_team; quietly get "$URL/relay@v1.0.0" relay; save get
if trigger; then part cache 1.0.0; part audit 2.0.0; need audit 2.0.0 >> relay/Chart.yaml; lock; part cache 1.0.1; save edit; fi
record $PKG update relay@v1.0.1 || fault "the update fails"
grep -Eq 'helm dep(endency|endencies)? up' "$W/out" && exit 0
helm dependency build relay > "$W/log" 2>&1 || fault "no advice, and Helm says: $(sed 1q "$W/log")"
exit 0
