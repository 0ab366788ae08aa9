#!/bin/bash
# A user expects: a bot without the git-crypt key updates cleanly if upstream changes only a resource that we deleted.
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
U=https://git.example.com/acme/app.git/deploy; export GIT_EDITOR=true
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: %s\nstringData:\n' "$1"; shift; printf '  %s\n' "$@"; }
cm() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\ndata:\n' "$1"; shift; printf '  %s\n' "$@"; }
secret db 'password: change-me' > app/deploy/secret.yaml; cm web 'v: a' > app/deploy/web.yaml; cm demo 'v: a' > app/deploy/demo.yaml; release v1.0.0
sed -i 's/v: a/v: b/' app/deploy/{web,demo}.yaml; release v1.0.1
team; git-crypt init >/dev/null 2>&1 || die git-crypt; echo 'secret.yaml filter=git-crypt diff=git-crypt' > .gitattributes
must get $U@v1.0.0 app; rm app/demo.yaml; sed -i s/change-me/Xk29fjq7Lm3ZpR8v/ app/secret.yaml; save get
git clone -q . ../locked && cd ../locked || die clone
run update app@v1.0.1 --commit
clean || fault "a review, although secret.yaml is upstream's own file, which upstream did not change"
exit 0
