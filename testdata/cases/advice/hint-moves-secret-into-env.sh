#!/bin/bash
# A user expects: if upstream mounts a Secret as a file and sets the variable to its path, no hint says to put the secret into `env`.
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
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: login\nstringData:\n  login.json: change-me\n' > secret.yaml
web 1 1.0.0 env: '- name: SESSION' '  valueFrom: {secretKeyRef: {name: login, key: login.json}}' > web.yaml; release v1.0.0
if trigger; then
  web 1 1.0.1 env: '- name: SESSION' '  value: /etc/login/login.json' volumeMounts: '- {name: login, mountPath: /etc/login}' > web.yaml
  printf '      volumes:\n      - name: login\n        secret: {secretName: login}\n' >> web.yaml
else sed -i s/1.0.0/1.0.1/ web.yaml; fi
release v1.0.1
cd "$W"; team; $PKG get $U/up.git/app@v1.0.0 app -qq || die get
sed -i s/change-me/Real-Passw0rd/ app/secret.yaml; echo app/secret.yaml > .gitignore; save fetch
$PKG update app@v1.0.1 > "$W/out" 2>&1 || { cat "$W/out"; die update; }
! grep -q 'Repeat your edit in `env`' "$W/out" || { cat "$W/out"; fault "the secret still takes effect through the mount, but the hint says to write it into the tracked Deployment"; }
