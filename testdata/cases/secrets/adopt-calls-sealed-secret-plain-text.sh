#!/bin/bash
# A user expects: `adopt` takes no SealedSecret or ExternalSecret for a password.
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
git init -q app && mkdir app/deploy && ln -s app app.git || die init
release() { git -C app add -A && git -C app commit -qm "$1" && git -C app tag "$1" || die "release $1"; }
U=https://git.example.com/acme/app.git/deploy
deployment() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels: {app: %s}\n  template:\n    metadata:\n      labels: {app: %s}\n    spec:\n      containers:\n      - name: main\n        image: %b\n' $1 $1 $1 "$2"; }
export GIT_EDITOR=true SOPS_DISABLE_VERSION_CHECK=1; export SOPS_AGE_RECIPIENTS=age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj
export SOPS_AGE_KEY=AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX # 32 times 0x42; it protects nothing
encrypt() { sops -e -i --encrypted-regex '^(data|stringData)$' "$1" || die sops; }
mkdir -p c/templates repo; printf 'apiVersion: v2\nname: c\nversion: 1.0.0\n' > c/Chart.yaml
serve() { helm repo index repo; python3 -u -m http.server 0 --bind 127.0.0.1 -d "$W/repo" > log 2>&1 & S=$!
  for _ in $(seq 100); do port=$(sed -n "s/.* port \([0-9]*\).*/\1/p" log); [ -n "$port" ] && break; sleep 0.2; done; R=http://127.0.0.1:$port; }
deployment web web:1 > app/deploy/web.yaml; release v1.0.0; team; save start; cp -r ../app/deploy app
if trigger; then
printf 'apiVersion: bitnami.com/v1alpha1\nkind: SealedSecret\nmetadata:\n  name: s\nspec:\n  encryptedData:\n    password: AgB%s\n' $(head -c 540 /dev/urandom | base64 -w0 | cut -c4-) > app/sealed.yaml
printf 'apiVersion: external-secrets.io/v1\nkind: ExternalSecret\nmetadata:\n  name: e\nspec:\n  target:\n    template:\n      data:\n        password: "{{ .pw }}"\n' > app/external.yaml
fi
must adopt app $U
grep -q 'next: git add' ../out || fault "adopt advises to encrypt a SealedSecret and an ExternalSecret, and no commit"
exit 0
