#!/bin/bash
# A user expects: after `choose` kept a local value, the command that its report advises keeps that value, or names it.
. "$(dirname "$0")/../prelude.sh" || exit 2
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  replicas: %s\n  template:\n    spec:\n      containers:\n      - name: web\n        image: web:%s\n' "$1" "$2"; shift 2; [ $# = 0 ] || printf '        %s\n' "$@"; }
release() { save "$1"; git tag "$1"; }
git init -q up.git && mkdir up.git/app && cd up.git/app || die init
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/set-namespace:v0.4.1\n    configMap: {namespace: example}\n' > Kptfile
account() { printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: web\n  namespace: example\n  annotations:\n    iam.example.com/role: %s\n' "$1"; }
web 1 1.0.0 | sed '4a\  namespace: example' > web.yaml; release v1.0.0
account placeholder > account.yaml
trigger && printf '  - image: gcr.io/kpt-fn/set-annotations:v0.1.4\n    configMap: {iam.example.com/role: placeholder}\n    selectors:\n    - kind: ServiceAccount\n' >> Kptfile
release v1.0.1
cd "$W"; team; $PKG get $U/up.git/app@v1.0.0 app -qq || die get
sed -i 's/namespace: example/namespace: shop/' app/Kptfile; account our-role > app/account.yaml; $PKG render app -qq || die render; save fetch
$PKG update app@v1.0.1 -qq || die update
$PKG choose app --on-conflict local > "$W/out" 2>&1 || die choose
grep -q our-role app/account.yaml || die "choose did not keep the value"; save update
advice=$(tr -s ' \n' ' ' < "$W/out" | grep -oE '`pkgupdate (render app|update app --render)`' | head -1 | tr -d '`' | cut -d' ' -f2-)
[ -n "$advice" ] || exit 0
$PKG $advice > "$W/after" 2>&1
grep -q our-role app/account.yaml || grep -q 'iam.example.com/role' "$W/after" || { cat "$W/out" "$W/after"; fault "the advised \`$advice\` replaced the chosen value, and did not name it"; }
