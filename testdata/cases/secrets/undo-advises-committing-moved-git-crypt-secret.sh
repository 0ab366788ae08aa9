#!/bin/bash
# A user expects: the commit that `undo` advises has no password in plain text.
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
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n%bspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: example.com/web:1\n        env:\n%b' "${2:-}" "$1"; }
ref() { printf '        - name: %s\\n          valueFrom:\\n            secretKeyRef: {name: %s, key: %s}\\n' "$1" "$2" "$3"; }

mkdir app/deploy/secrets; secret db '  password: changeme\n' > app/deploy/secrets/db.yaml; web "$(ref PW db password)" > app/deploy/web.yaml; release v1.0.0
git -C app mv deploy/secrets deploy/secret; release v1.0.1
team; git-crypt init >/dev/null 2>&1 || die git-crypt
echo 'app/secrets/** filter=git-crypt diff=git-crypt' > .gitattributes
must get $U@v1.0.0 app; sed -i s/changeme/Xk29fjq7Lm3ZpR8v/ app/secrets/db.yaml; save get
must update app@v1.0.1
sed -i s/secrets/secret/ .gitattributes; save update   # the note asks to encrypt the moved file
git cat-file --batch-all-objects --batch | grep -aq Xk29fjq7 && die "leaked before undo"
must undo app
eval "$(sed -n 's/^next: \(git .*\)/\1/p' "$W/out")" >/dev/null
git cat-file --batch-all-objects --batch | grep -aq Xk29fjq7 && fault "the advised commit has the password in plain text"
exit 0
