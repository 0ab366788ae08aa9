#!/bin/bash
# A user expects: a review if your own resource keeps a value that upstream's script has replaced.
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

cat > app/deploy/Kptfile <<'END'
apiVersion: kpt.dev/v1
kind: Kptfile
metadata:
  name: app
pipeline:
  mutators:
  - image: gcr.io/kpt-fn/starlark:v0.5.0
    configMap:
      agent: quay.io/agent:1.0.0
      source: |
        def add_agent(items, image):
          for item in items:
            if item["kind"] == "Deployment":
              containers = item["spec"]["template"]["spec"]["containers"]
              if "agent" not in [c["name"] for c in containers]:
                containers.append({"name": "agent", "image": image})
        add_agent(ctx.resource_list["items"], ctx.resource_list["functionConfig"]["data"]["agent"])
END
deployment web web:1.0.0 > app/deploy/web.yaml; release v1.0.0
sed -i s/agent:1.0.0/agent:1.0.1/ app/deploy/Kptfile; release v1.0.1
team; must get $U@v1.0.0 app; trigger && deployment ours ours:1 > app/ours.yaml
must render app; save get
must update app@v1.0.1 --render
clean && grep agent:1.0.0 app/*.yaml && fault "the old sidecar stays, and the update is clean"
exit 0
