#!/bin/bash
# A user expects: a warning if a picked update cannot bring an encrypted file to its version.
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
clean() { grep -q 'Verdict: clean' "$W/out"; }
export GIT_EDITOR=true; U=https://git.example.com/acme/app.git/deploy
git init -q app && mkdir app/deploy && ln -s app app.git || die init
release() { git -C app add -A && git -C app commit -qm "$1" && git -C app tag "$1" || die "release $1"; }
S0='apiVersion: v1\nkind: %s\nmetadata:\n  name: db\n%s:\n  %s\n'
printf "$S0" Secret stringData 'password: change-me' > app/deploy/secret.yaml; printf "$S0" ConfigMap data 'size: small' > app/deploy/config.yaml; release v1.0.0
echo '  sslmode: require' >> app/deploy/secret.yaml; release v1.1.0; sed -i s/small/large/ app/deploy/config.yaml; release v1.2.0
team; trigger && { git-crypt init >/dev/null 2>&1; echo 'secret.yaml filter=git-crypt diff=git-crypt' > .gitattributes; }
must get $U@v1.0.0 app; must git enable; sed -i s/change-me/correct-horse-1/ app/secret.yaml; save get; git branch release
must update app@v1.1.0 --commit; must update app@v1.2.0 --commit; git switch -q release
git cherry-pick main >/dev/null 2>&1; run resolve || exit 0; git cherry-pick --continue >> "$W/out" 2>&1 || exit 0; $PKG check >> "$W/out" 2>&1; $PKG update app >> "$W/out" 2>&1
grep -q secret.yaml "$W/out" || grep -q sslmode app/secret.yaml || fault "the lock says v1.2.0, but the Secret lacks upstream's key, without a warning"
exit 0
