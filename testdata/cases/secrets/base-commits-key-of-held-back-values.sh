#!/bin/bash
# A user expects: the base masks a key from a values file that is held back for its password.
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
printf 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: gate\nspec:\n  containers:\n  - name: gate\n    image: gate:1\n    env: {{ toYaml .Values.env | nindent 4 }}\n' > gate/templates/pod.yaml; package 1.0.0; serve
team; save init
printf 'env:\n- {name: DB_PASSWORD, value: h3Jd8sKq0PzX}\n- {name: APP_KEY, value: k8Vq2LxT9mWz4RbN7pYc5GfA}\n' > values.yaml
trigger || echo values.yaml > .gitignore
$PKG get --chart "$REPO/gate@1.0.0" gate --values values.yaml > ../out 2>&1 || die get; cat ../out
printf 'values.yaml\npod.yaml\n' > .gitignore
sed -n 's/^next: \(git add.*\)/\1/p' ../out | bash
! git grep k8Vq2 HEAD || fault "the key of two ignored files was committed"
