#!/bin/bash
# A user expects: the two remedies for a collision in a locked git-crypt clone work when pasted.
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
U=https://git.example.com/acme/app.git/deploy
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: %s\n%bstringData:\n%b' "$1" "${3:-}" "$2"; }

secret db '  password: changeme\n' > app/deploy/secret.yaml; release v1.0.0
secret db '  password: changeme\n  salt: changeme\n' > app/deploy/secret.yaml; release v1.0.1
team; git-crypt init >/dev/null 2>&1 || die git-crypt
git-crypt export-key ../key; echo 'secret.yaml filter=git-crypt diff=git-crypt' > .gitattributes
must get $U@v1.0.0 app; sed -i s/changeme/Xk29fjq7Lm3ZpR8v/ app/secret.yaml; save get
git clone -q . ../locked && cd ../locked || die clone
must update app@v1.0.1 --commit; report=$(tr -s ' \n' ' ' < "$W/out"); problems=
show=$(grep -o 'git show [0-9a-f]\{12\}' <<< "$report" | head -1)
[ -z "$show" ] || $show >/dev/null 2>&1 || problems="\`$show\` fails; "
git-crypt unlock ../key || die unlock; must update app@v1.0.1
grep -q salt app/secret.yaml || grep -qi 'undo[^#]*unlock' <<< "$report" || problems+="after unlocking, the update is 'up to date' without upstream's key"
[ -z "$problems" ] || fault "$problems"
exit 0
