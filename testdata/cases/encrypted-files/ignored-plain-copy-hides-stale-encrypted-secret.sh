#!/bin/bash
# A user expects: a review if the committed SOPS Secret lacks a newly required key, also if its plain source is ignored beside it.
# SEALED=1 uses a SealedSecret. CONTROL=1 deletes the ignored file, as in any other clone.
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
export SOPS_DISABLE_VERSION_CHECK=1; export SOPS_AGE_RECIPIENTS=age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj
export SOPS_AGE_KEY=AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX # 32 times 0x42; it protects nothing
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: %s\n%bstringData:\n%b' "$1" "${3:-}" "$2"; }
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n%bspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: example.com/web:1\n        env:\n%b' "${2:-}" "$1"; }
ref() { printf '        - name: %s\\n          valueFrom:\\n            secretKeyRef: {name: %s, key: %s}\\n' "$1" "$2" "$3"; }

secret db '  password: changeme\n' > app/deploy/secret.yaml; web "$(ref PW db password)" > app/deploy/web.yaml; release v1.0.0
secret db '  password: changeme\n  salt: changeme\n' > app/deploy/secret.yaml; web "$(ref PW db password)$(ref SALT db salt)" > app/deploy/web.yaml; release v1.0.1
team; echo secret.yaml > .gitignore; must get $U@v1.0.0 app
sed -i s/changeme/Xk29fjq7Lm3ZpR8v/ app/secret.yaml
if [ -n "${SEALED:-}" ]; then printf 'apiVersion: bitnami.com/v1alpha1\nkind: SealedSecret\nmetadata:\n  name: db\nspec:\n  encryptedData:\n    password: AgBy3i4OJSWK+PiTySYZZA9rO43cGDEq\n'
else sops --encrypt --encrypted-regex '^(data|stringData)$' app/secret.yaml; fi > app/secret.enc.yaml || die sops
save get; [ -z "${CONTROL:-}" ] || rm app/secret.yaml
must update app@v1.0.1 --commit
git grep -q 'key: salt' HEAD -- app/web.yaml || die "no new key"
clean && ! git grep -q 'salt:' HEAD -- app/secret.enc.yaml && fault "clean, but the committed Deployment needs a key that the committed Secret lacks"
exit 0
