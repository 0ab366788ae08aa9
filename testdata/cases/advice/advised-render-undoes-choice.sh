#!/bin/bash
# A user expects: after `choose` kept a local value, the command that its report advises keeps that value, or names it.
# CONTROL=1 leaves out the trigger.
set -u
: "${PKG:?set PKG to the command}"
W=$(mktemp -d) || exit 2; S=; trap '[ -z "$S" ] || kill $S 2>/dev/null; rm -rf "$W"' EXIT; cd "$W" || exit 2
export HOME=$W/home XDG_CACHE_HOME=$W/cache GIT_CONFIG_GLOBAL=$W/gitconfig GIT_CONFIG_NOSYSTEM=1 no_proxy=127.0.0.1 PKGUPDATE_LOOK_UP_RELEASES=false PKGUPDATE_PAGER=cat PAGER=cat NO_COLOR=1 BROWSER=true; mkdir home stub
printf '#!/bin/sh\nexit 127\n' > stub/docker; chmod +x stub/docker; export PATH=$W/stub:$PATH KPT_FN_RUNTIME=docker
printf '[user]\nname=Team\nemail=team@example.org\n[init]\ndefaultBranch=main\n[uploadpack]\nallowFilter=true\nallowAnySHA1InWant=true\n[url "file://%s/"]\ninsteadOf=https://git.example.com/acme/\n' "$W" > gitconfig
U=https://git.example.com/acme
die() { echo "set-up failed: $*"; exit 2; }
fault() { echo "FAULT: $*"; exit 1; }
trigger() { [ -z "${CONTROL:-}" ]; }
save() { git add -A && git commit -q --allow-empty -m "$1" || die "commit $1"; }
team() { git init -q team && cd team || die init; }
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
