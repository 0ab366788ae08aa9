#!/bin/bash
# A user expects: `adopt` advises no commit of an untracked file with a password.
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
command -v helm > /dev/null || die "helm is needed"
mkdir -p gate/templates repo
package() { printf 'apiVersion: v2\nname: gate\nversion: %s\n' "$1" > gate/Chart.yaml; helm package gate -d repo > /dev/null || die package; }
serve() { PORT=$(python3 -c 'import socket; s=socket.socket(); s.bind(("127.0.0.1",0)); print(s.getsockname()[1])'); REPO=http://127.0.0.1:$PORT
  helm repo index repo --url "$REPO" || die index; python3 -m http.server "$PORT" -b 127.0.0.1 -d repo > /dev/null 2>&1 & S=$!
  for _ in $(seq 100); do (: < "/dev/tcp/127.0.0.1/$PORT") 2> /dev/null && return; sleep .1; done; die server; }
git init -q up.git; cd up.git; mkdir app
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: app\nstringData:\n  password: change-me\n' > app/secret.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: app\ndata:\n  size: small\n' > app/config.yaml; save v1; git tag v1.0.0; cd ..
team; mkdir app; cp ../up.git/app/config.yaml app; trigger || echo secret.yaml > .gitignore; save copy
sed s/change-me/k8Vq2LxT9mWz4RbN7pYc/ ../up.git/app/secret.yaml > app/secret.yaml
$PKG adopt app $U/up.git/app > ../out || die adopt; sed -n 's/^next: \(git add\)/\1/p' ../out | bash > /dev/null
! git grep k8Vq2 HEAD || fault "the advised command committed the password"
