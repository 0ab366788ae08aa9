#!/bin/bash
# A user expects: a forked chart whose `_helpers.tpl` only upstream changed updates without a warning,
# and nobody is told to put the Jinja tag `{% raw %}` into a Helm template.
# CONTROL=1 leaves out the trigger: upstream does not change the helpers.
# CONTROL=1 leaves out the trigger.
set -u
: "${PKG:?set PKG to the command}"
W=$(mktemp -d) || exit 2; S=; trap '[ -z "$S" ] || kill $S 2>/dev/null; rm -rf "$W"' EXIT; cd "$W" || exit 2
export HOME=$W/home XDG_CACHE_HOME=$W/cache GIT_CONFIG_GLOBAL=$W/gitconfig GIT_CONFIG_NOSYSTEM=1 no_proxy=127.0.0.1 PKGUPDATE_LOOK_UP_RELEASES=false PKGUPDATE_PAGER=cat PAGER=cat NO_COLOR=1 BROWSER=true; mkdir home
printf '[user]\nname=Team\nemail=team@example.org\n[init]\ndefaultBranch=main\n[uploadpack]\nallowFilter=true\nallowAnySHA1InWant=true\n[url "file://%s/"]\ninsteadOf=https://git.example.com/acme/\ninsteadOf=https://github.com/example-acme/\n' "$W" > gitconfig
U=https://git.example.com/acme
die() { echo "set-up failed: $*"; exit 2; }
fault() { echo "FAULT: $*"; exit 1; }
trigger() { [ -z "${CONTROL:-}" ]; }
save() { git add -A && git commit -q --allow-empty -m "$1" || die "commit $1"; }
upstream() { git init -q app && mkdir app/deploy && ln -s app app.git || die init; }
release() { git -C app add -A && git -C app commit -qm "$1" && git -C app tag "$1" || die "release $1"; }
team() { git init -q team && cd team || die init; }
get() { team; $PKG get "$U/app.git/deploy@$1" app > "$W/log" 2>&1 || { cat "$W/log"; die get; }; save get; }
run() { $PKG "$@" > "$W/out" 2>&1; }
must() { run "$@" || { cat "$W/out"; die "$*"; }; }
serve() { PORT=$(python3 -c 'import socket; s=socket.socket(); s.bind(("127.0.0.1",0)); print(s.getsockname()[1])'); REPO=http://127.0.0.1:$PORT
  helm repo index repo --url "$REPO" || die index; python3 -m http.server "$PORT" -b 127.0.0.1 -d repo > /dev/null 2>&1 & S=$!
  for _ in $(seq 100); do (: < "/dev/tcp/127.0.0.1/$PORT") 2> /dev/null && return; sleep .1; done; die server; }
package() { printf 'apiVersion: v2\nname: gate\nversion: %s\n' "$1" > gate/Chart.yaml; helm package gate -d repo > /dev/null || die package; }
upstream; mkdir app/deploy/templates; printf 'apiVersion: v2\nname: web\nversion: 1.0.0\n' > app/deploy/Chart.yaml
helper() { printf '{{/*\nReturn the %s.\n*/}}\n{{- define "web.%s" -}}\n{{- .Values.%s | default "web" -}}\n{{- end -}}\n\n' "$1" "$1" "$1" >> app/deploy/templates/_helpers.tpl; }
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ include "web.name" . }}\n' > app/deploy/templates/config.yaml
helper name; release v1.0.0
trigger && helper fullname; sed -i s/1.0.0/1.0.1/ app/deploy/Chart.yaml; release v1.0.1
get v1.0.0; must update app@v1.0.1
grep -q local-template "$W/out" && { cat "$W/out"; fault "an unedited chart gets local-template"; }
exit 0
