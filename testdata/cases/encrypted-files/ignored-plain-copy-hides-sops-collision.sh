#!/bin/bash
# A user expects: upstream's change of a SOPS Secret needs a review, even if its ignored plain copy lies beside it.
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
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n'; printf '  %s\n' "$@"; }
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  selector:\n    matchLabels: {app: web}\n  template:\n    metadata:\n      labels: {app: web}\n    spec:\n      containers:\n      - name: web\n        image: example.com/web:%s\n        envFrom:\n        - secretRef: {name: db}\n' "$1"; }
export SOPS_DISABLE_VERSION_CHECK=1; export SOPS_AGE_RECIPIENTS=age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj
export SOPS_AGE_KEY=AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX # 32 times 0x42; it protects nothing
web 1 > app/deploy/web.yaml; secret 'password: change-me' 'sslmode: disable' > app/deploy/secret.yaml
printf 'resources:\n- web.yaml\n- secret.yaml\n' > app/deploy/kustomization.yaml; release v1.0.0
secret 'password: change-me' 'sslmode: require' 'salt: change-me' > app/deploy/secret.yaml; release v1.0.1
team; echo /db/secret.yaml >> .gitignore; must get $U@v1.0.0 db
sed -i s/change-me/Xk29fjq7Lm3ZpR8vT4wQ/ db/secret.yaml
sops --encrypt --encrypted-regex '^(data|stringData)$' db/secret.yaml > db/secret.enc.yaml || die sops
sed -i s/secret.yaml/secret.enc.yaml/ db/kustomization.yaml; save get
must update db@v1.0.1 --commit
clean && ! grep -q salt db/secret.enc.yaml && fault "clean, but the committed and deployed secret.enc.yaml lacks upstream's change"
exit 0
