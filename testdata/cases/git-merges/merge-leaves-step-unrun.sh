#!/bin/bash
# A user expects: if one branch changes a pipeline step and renders, and another takes an update with --render, their
# merge is rendered too, or pkgupdate says that it is not. STEP=labels, namespace or mirror picks the step.
# CONTROL=1 leaves out the trigger.
# CONTROL=1 leaves out the trigger.
set -u
: "${PKG:?set PKG to the command}"
W=$(mktemp -d) || exit 2; S=; trap '[ -z "$S" ] || kill $S 2>/dev/null; rm -rf "$W"' EXIT; cd "$W" || exit 2
export HOME=$W/home XDG_CACHE_HOME=$W/cache GIT_CONFIG_GLOBAL=$W/gitconfig GIT_CONFIG_NOSYSTEM=1 GIT_EDITOR=true no_proxy=127.0.0.1 PKGUPDATE_LOOK_UP_RELEASES=false PKGUPDATE_PAGER=cat PAGER=cat NO_COLOR=1 BROWSER=true; mkdir home
printf '[user]\nname=Team\nemail=team@example.org\n[init]\ndefaultBranch=main\n[uploadpack]\nallowFilter=true\nallowAnySHA1InWant=true\n[url "file://%s/"]\ninsteadOf=https://git.example.com/acme/\n' "$W" > gitconfig
U=https://git.example.com/acme
die() { echo "set-up failed: $*"; exit 2; }
fault() { cat "$W/out" 2>/dev/null; echo "FAULT: $*"; exit 1; }
trigger() { [ -z "${CONTROL:-}" ]; }
save() { git add -A && git commit -q --allow-empty -m "$1" || die "commit $1"; }
upstream() { git init -q app && mkdir app/deploy && ln -s app app.git || die init; }
release() { git -C app add -A && git -C app commit -qm "$1" && git -C app tag "$1" || die "release $1"; }
team() { git init -q team && cd team && $PKG git enable > /dev/null || die init; }
get() { team; $PKG get "$U/app.git/deploy@$1" app > "$W/log" 2>&1 || { cat "$W/log"; die get; }; save get; }
map() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\ndata:\n' "$1"; shift; printf '  %s\n' "$@"; }
run() { echo "\$ $*" >> "$W/out"; "$@" >> "$W/out" 2>&1 < /dev/null; }
upstream
pod() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\n  namespace: app\nspec:\n  template:\n    spec:\n      containers:\n      - name: main\n        image: docker.io/acme/%s:1\n' $1 $1; }
pod web > app/deploy/web.yaml; release v1.0.0
pod worker > app/deploy/worker.yaml; release v1.1.0
get v1.0.0
add_step() {
  printf 'pipeline:\n  mutators:\n' >> app/Kptfile
  case ${STEP:-labels} in
    labels) WANT='team: blue'; printf '  - image: gcr.io/kpt-fn/set-labels:v0.2.0\n    configMap:\n      team: blue\n';;
    namespace) WANT='namespace: prod'; printf '  - image: gcr.io/kpt-fn/set-namespace:v0.4.1\n    configMap:\n      namespace: prod\n';;
    mirror) WANT=mirror.example.org; cat <<'END'
  - image: gcr.io/kpt-fn/starlark:v0.5.0
    configMap:
      source: |
        for r in ctx.resource_list["items"]:
          if r["kind"] == "Deployment":
            for c in r["spec"]["template"]["spec"]["containers"]:
              c["image"] = c["image"].replace("docker.io", "mirror.example.org")
END
  esac >> app/Kptfile
  $PKG render app > "$W/log" 2>&1 && grep -q "$WANT" app/web.yaml || { cat "$W/log"; die render; }; save step
}
trigger || add_step
git switch -qc update; $PKG update app@v1.1.0 --render --commit > "$W/log" 2>&1 || { cat "$W/log"; die update; }
git switch -q main; trigger && add_step
run git merge --no-edit update || { run $PKG resolve; run git commit --no-edit; }
run $PKG check; run $PKG status
grep -q "$WANT" app/worker.yaml || grep -q 'render' "$W/out" || fault "the new Deployment lacks '$WANT', and nothing says to render"
