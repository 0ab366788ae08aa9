#!/bin/bash
# A user expects: an ignored env file of a secretGenerator stays out of Git.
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
printf 'secretGenerator:\n- name: db\n  envs: [secret.env]\n' > app/deploy/kustomization.yaml; echo "${LINE:-DB_PASSWORD=}" > app/deploy/secret.env; release v1.0.0
team; echo '*.env' > .gitignore; save ignore
must get $U@v1.0.0 blog; echo DB_PASSWORD=Xk29fjq7Lm3ZpR8vT4wQ > blog/secret.env
advice=$(sed -n 's/^next: \(git add.*\)/\1/p' "$W/out"); bash -c "$advice" >/dev/null || die advice
git grep Xk29fjq7 HEAD && fault "the advised command committed the password of an ignored file"
exit 0
