#!/bin/bash
# A user expects: `update PKG --render`, advised to finish a plain update, renders that version and takes no other.
# The trigger is a `range` in the policy. A followed branch that has moved acts alike.
. "$(dirname "$0")/../prelude.sh" || exit 2
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  replicas: %s\n  template:\n    spec:\n      containers:\n      - name: web\n        image: web:%s\n' "$1" "$2"; shift 2; [ $# = 0 ] || printf '        %s\n' "$@"; }
release() { save "$1"; git tag "$1"; }
git init -q up.git && mkdir up.git/app && cd up.git/app || die init
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/set-namespace:v0.4.1\n    configMap: {namespace: example}\n  - image: gcr.io/kpt-fn/set-annotations:v0.1.4\n    configMap: {%s: "true"}\n' "$1" > Kptfile; }
kptfile old/scrape; web 1 1.0.0 > web.yaml; release v1.0.0
kptfile new/scrape; web 1 1.1.0 > web.yaml; release v1.1.0
web 1 1.4.0 > web.yaml; release v1.4.0
cd "$W"; team; $PKG get $U/up.git/app@v1.0.0 app -qq || die get
trigger && printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nrange: minor\n' > pkgupdate.yaml
sed -i 's/namespace: example/namespace: shop/' app/Kptfile; $PKG render app -qq || die render; save fetch
$PKG update app@v1.1.0 --commit > "$W/out" 2>&1 || { cat "$W/out"; die update; }
advice=$(tr -s ' \n' ' ' < "$W/out" | grep -oE '`pkgupdate (render|update) [^`]*`' | head -1 | tr -d '`' | cut -d' ' -f2-); [ -n "$advice" ] || { cat "$W/out"; die "no advice"; }
$PKG $advice > "$W/after" 2>&1 || { cat "$W/after"; die advice; }
grep -q 'web:1.1.0' app/web.yaml || { cat "$W/after"; fault "the advised \`$advice\` went on to v1.4.0; old annotations left: $(grep -c old/scrape app/web.yaml)"; }
