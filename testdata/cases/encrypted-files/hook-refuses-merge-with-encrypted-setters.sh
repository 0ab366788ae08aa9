#!/bin/bash
# A user expects: with failOnWarning, a rendered change of git-crypt setters merges with a README edit.
set -u
: "${PKG:?set PKG to the command}"
W=$(mktemp -d) || exit 2; S=; trap '[ -z "$S" ] || kill $S 2>/dev/null; rm -rf "$W"' EXIT; cd "$W" || exit 2
export HOME=$W/home XDG_CACHE_HOME=$W/cache GIT_CONFIG_GLOBAL=$W/gitconfig GIT_CONFIG_NOSYSTEM=1 no_proxy=127.0.0.1 PKGUPDATE_LOOK_UP_RELEASES=false PKGUPDATE_PAGER=cat PAGER=cat NO_COLOR=1 BROWSER=true; mkdir home
printf '[user]\nname=Team\nemail=team@example.org\n[init]\ndefaultBranch=main\n[uploadpack]\nallowFilter=true\nallowAnySHA1InWant=true\n[url "file://%s/"]\ninsteadOf=https://git.example.com/acme/\n' "$W" > gitconfig
die() { echo "set-up failed: $*"; exit 2; }
fault() { cat "$W/out" 2>/dev/null; echo "FAULT: $*"; exit 1; }
save() { git add -A && git commit -q --allow-empty -m "$1" || die "commit $1"; }
team() { git init -q team && cd team || die init; }
run() { $PKG "$@" > "$W/out" 2>&1; }
must() { run "$@" || { cat "$W/out"; die "$*"; }; }
git init -q app && mkdir app/deploy && ln -s app app.git || die init
release() { git -C app add -A && git -C app commit -qm "$1" && git -C app tag "$1" || die "release $1"; }
U=https://git.example.com/acme/app.git/deploy; export GIT_EDITOR=true
cm() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\ndata:\n' "$1"; shift; printf '  %s\n' "$@"; }
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configPath: setters.yaml\n' > app/deploy/Kptfile
cm setters 'host: example.com' > app/deploy/setters.yaml; cm web 'host: example.com # kpt-set: ${host}' > app/deploy/web.yaml; echo one > app/deploy/README.md; release v1.0.0
team; git-crypt init >/dev/null 2>&1 || die git-crypt; echo 'setters.yaml filter=git-crypt diff=git-crypt' > .gitattributes
must get $U@v1.0.0 app; must git enable; export PKGUPDATE_FAIL_ON_WARNING=true;  save get
git switch -qc docs; echo two > app/README.md; save docs; git switch -q main
sed -i s/example.com/corp.net/ app/setters.yaml; must render app; save host
git merge --no-edit docs > "$W/out" 2>&1 && exit 0
must render app; git commit --no-edit > "$W/out" 2>&1 || fault "the hook refuses the merge, also after the advised render, although the other branch changed only README.md"
exit 0
