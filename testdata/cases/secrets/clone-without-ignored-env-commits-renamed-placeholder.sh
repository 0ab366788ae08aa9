#!/bin/bash
# A user expects: a clone that lacks an ignored file does not commit its placeholder as clean when upstream renames it.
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
clean() { grep -q 'Verdict: clean' "$W/out"; }
git init -q app && mkdir app/deploy && ln -s app app.git || die init
release() { git -C app add -A && git -C app commit -qm "$1" && git -C app tag "$1" || die "release $1"; }
U=https://git.example.com/acme/app.git/deploy
printf 'PASSWORD=change-me\nHOST=db\nPORT=5432\n' > app/deploy/secret.env
printf 'secretGenerator:\n- name: db\n  envs:\n  - secret.env\n' > app/deploy/kustomization.yaml; release v1.0.0
git -C app mv deploy/secret.env deploy/db-secret.env; sed -i s/secret.env/db-secret.env/ app/deploy/kustomization.yaml; release v1.0.1
team; echo '*.env' >> .gitignore; must get $U@v1.0.0 web; sed -i s/change-me/Xk29fjq7Lm3ZpR8vT4wQ/ web/secret.env; save get
git clone -q . ../colleague && cd ../colleague || die clone
run update web@v1.0.1 --commit
cd ../team && git pull -q --ff-only ../colleague main || die pull
clean && git grep -q change-me HEAD && grep -q db-secret.env web/kustomization.yaml && fault "clean, but the build now uses upstream's placeholder instead of the team's password"
exit 0
