#!/bin/bash
# A user expects: `choose --on-conflict upstream` keeps a file that is still encrypted.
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
git init -q up.git; cd up.git; mkdir app
for v in v1.0.0 v1.0.1; do
  printf "apiVersion: v1\nkind: Secret\nmetadata:\n  name: app\nstringData:\n  password: change-me\n  mode: $v\n" > app/secret.yaml
  for n in a b; do printf "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: $n\ndata:\n  size: $v\n" > app/$n.yaml; done; save $v; git tag $v
done; cd ..; team
git-crypt init; echo "secret.yaml filter=git-crypt" > .gitattributes
$PKG get $U/up.git/app@v1.0.0 app -q || die get; sed -i s/change-me/k8Vq2LxT9mWz/ app/secret.yaml; sed -i s/v1.0.0/big/ app/a.yaml; save get
$PKG update app@v1.0.1 --commit -q || die update
git clone -q . ../other; cd ../other; trigger || git-crypt unlock ../team/.git/git-crypt/keys/default
$PKG choose app 2>&1 | tee ../out
grep -q '^next:.*--on-conflict upstream' ../out && $PKG choose app --on-conflict upstream
! grep -q change-me app/secret.yaml || fault "the advised command replaced the encrypted Secret"
