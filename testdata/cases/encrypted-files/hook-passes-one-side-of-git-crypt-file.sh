#!/bin/bash
# A user expects: a warning if `git add` ends a git-crypt conflict without the other branch's change.
# CONTROL=1 leaves out the trigger.
set -u
: "${PKG:?set PKG to the command}"
W=$(mktemp -d) || exit 2; S=; trap '[ -z "$S" ] || kill $S 2>/dev/null; rm -rf "$W"' EXIT; cd "$W" || exit 2
export HOME=$W/home XDG_CACHE_HOME=$W/cache GIT_CONFIG_GLOBAL=$W/gitconfig GIT_CONFIG_NOSYSTEM=1 no_proxy=127.0.0.1 PKGUPDATE_LOOK_UP_RELEASES=false PKGUPDATE_PAGER=cat PAGER=cat NO_COLOR=1 BROWSER=true; mkdir home
printf '[user]\nname=Team\nemail=team@example.org\n[init]\ndefaultBranch=main\n[uploadpack]\nallowFilter=true\nallowAnySHA1InWant=true\n[url "file://%s/"]\ninsteadOf=https://git.example.com/acme/\n' "$W" > gitconfig
die() { echo "set-up failed: $*"; exit 2; }
fault() { cat "$W/out" 2>/dev/null; echo "FAULT: $*"; exit 1; }
trigger() { [ -z "${CONTROL:-}" ]; }
save() { git add -A && git commit -q --allow-empty -m "$1" || die "commit $1"; }
team() { git init -q team && cd team || die init; }
run() { $PKG "$@" > "$W/out" 2>&1; }
must() { run "$@" || { cat "$W/out"; die "$*"; }; }
export GIT_EDITOR=true; U=https://git.example.com/acme/app.git/deploy
git init -q app && mkdir app/deploy && ln -s app app.git || die init
release() { git -C app add -A && git -C app commit -qm "$1" && git -C app tag "$1" || die "release $1"; }
command -v git-crypt >/dev/null || die "no git-crypt"
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  password: change-me\n  user: app\n  token: change-me\n' > app/deploy/secret.yaml; release v1.0.0
team; must get $U@v1.0.0 app; must git enable
trigger && { git-crypt init >/dev/null 2>&1; echo 'secret.yaml filter=git-crypt diff=git-crypt' >> .gitattributes; }; save get
git switch -qc ben; sed -i 's/token: .*/token: horse-1/' app/secret.yaml; save ben
git switch -q main; sed -i 's/password: .*/password: horse-2/' app/secret.yaml; save anna
git merge ben > "$W/out" 2>&1
git add app/secret.yaml; git commit --no-edit >> "$W/out" 2>&1 || exit 0
grep -q unchecked-merge "$W/out" || grep -q horse-1 app/secret.yaml || fault "git add dropped Ben's token, and the hook says nothing"
exit 0
