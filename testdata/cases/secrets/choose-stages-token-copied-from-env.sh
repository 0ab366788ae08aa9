#!/bin/bash
# A user expects: `choose` advises no `git add` of a token that was copied from an ignored file.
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
deployment() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels: {app: %s}\n  template:\n    metadata:\n      labels: {app: %s}\n    spec:\n      containers:\n      - name: main\n        image: %b\n' $1 $1 $1 "$2"; }
deployment web web:1.0.0 > app/deploy/web.yaml; echo '  replicas: 1' >> app/deploy/web.yaml; release v1.0.0
sed -i 's/1.0.0/1.0.1/; s/replicas: 1/replicas: 2/' app/deploy/web.yaml; deployment api api:1 > app/deploy/api.yaml; release v1.0.1
team; must get $U@v1.0.0 app; echo .env > .gitignore; echo TOKEN=Xk29fjq7Lm3ZpR8vT4wQ > app/.env
sed -i 's/replicas: 1/replicas: 5/' app/web.yaml; save get
must update app@v1.0.1
sed -i '/image:/a\        args: [--license, Xk29fjq7Lm3ZpR8vT4wQ]' app/web.yaml
must choose app --on-conflict local
eval "$(sed -n 's/^next: \(git add .*\)/\1/p' "$W/out")" >/dev/null
git grep --cached Xk29 && fault "the advised command staged the token"
exit 0
