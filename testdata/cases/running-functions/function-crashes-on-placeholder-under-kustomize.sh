#!/bin/bash
# A user expects: an upstream file with a placeholder such as `{{SIZE}}` does not crash the function.
# CONTROL=1 leaves out the trigger.
set -u
: "${PKG:?set PKG to the command}"
W=$(mktemp -d) || exit 2; S=; trap '[ -z "$S" ] || kill $S 2>/dev/null; rm -rf "$W"' EXIT; cd "$W" || exit 2
export HOME=$W/home XDG_CACHE_HOME=$W/cache GIT_CONFIG_GLOBAL=$W/gitconfig GIT_CONFIG_NOSYSTEM=1 no_proxy=127.0.0.1 PKGUPDATE_LOOK_UP_RELEASES=false PKGUPDATE_PAGER=cat PAGER=cat NO_COLOR=1 BROWSER=true; mkdir home
printf '[user]\nname=Team\nemail=team@example.org\n[init]\ndefaultBranch=main\n[uploadpack]\nallowFilter=true\nallowAnySHA1InWant=true\n[url "file://%s/"]\ninsteadOf=https://git.example.com/acme/\n' "$W" > gitconfig
die() { echo "set-up failed: $*"; exit 2; }
fault() { cat "$W/out" 2>/dev/null; echo "FAULT: $*"; exit 1; }
trigger() { [ -z "${CONTROL:-}" ]; }
team() { git init -q team && cd team || die init; }
run() { $PKG "$@" > "$W/out" 2>&1; }
must() { run "$@" || { cat "$W/out"; die "$*"; }; }
clean() { grep -q 'Verdict: clean' "$W/out"; }
export GIT_EDITOR=true; U=https://git.example.com/acme/app.git/deploy
git init -q app && mkdir app/deploy && ln -s app app.git || die init
release() { git -C app add -A && git -C app commit -qm "$1" && git -C app tag "$1" || die "release $1"; }
cm() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\ndata:\n  size: %s\n' $1 $2 > app/deploy/$1.yaml; }
cm b x; trigger && cm b '{{SIZE}}'; cm a small; release v1.0.0; cm a large; release v1.1.0
team; must get $U@v1.0.0 app; cd app; rm b.yaml
printf 'resources: [a.yaml, Kptfile]\ntransformers: [u.yaml]\n' > kustomization.yaml; printf '#!/bin/sh\nexec %s fn\n' "$PKG" > fn; chmod +x fn
printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: PackageUpdate\nmetadata:\n  name: u\n  annotations:\n    config.kubernetes.io/function: "exec: {path: ./fn}"\nspec:\n  ref: v1.1.0\n' > u.yaml
kustomize build --enable-alpha-plugins --enable-exec > "$W/out" 2>&1 || fault "the function crashes"
exit 0
