#!/bin/bash
# A user expects: `resolve` does not stage a SOPS file that is still decrypted.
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
command -v sops >/dev/null || die "sops is needed"; export SOPS_DISABLE_VERSION_CHECK=1 SOPS_AGE_RECIPIENTS=age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj
export SOPS_AGE_KEY=AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX # 32 times 0x42; it protects nothing
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  password: change-me\n' > app/deploy/secret.yaml; release v1.0.0
encrypt() { sops -e -i --encrypted-regex '^(data|stringData)$' app/secret.yaml || die sops; }
team; must get $U@v1.0.0 app; must git enable; encrypt; save get
git switch -qc ben; sops set app/secret.yaml '["stringData"]["token"]' '"battery-staple-9"'; save ben; git switch -q main
sops set app/secret.yaml '["stringData"]["password"]' '"correct-horse-7"'; save ana
git merge ben >/dev/null 2>&1; git checkout -q --ours app/secret.yaml; sops -d -i app/secret.yaml; echo '    token: battery-staple-9' >> app/secret.yaml; trigger || encrypt
run resolve; git commit --no-edit >> "$W/out" 2>&1
git grep -q correct-horse HEAD && fault "resolve staged the decrypted file, and the advised commit has the password"
exit 0
