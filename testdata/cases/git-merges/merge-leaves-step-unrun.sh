#!/bin/bash
# A user expects: if one branch changes a pipeline step and renders, and another takes an update with --render, their
# merge is rendered too, or pkgupdate says that it is not. STEP=labels, namespace or mirror picks the step.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
pod() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\n  namespace: app\nspec:\n  template:\n    spec:\n      containers:\n      - name: main\n        image: docker.io/acme/%s:1\n' $1 $1; }
pod web > app/deploy/web.yaml; release v1.0.0
pod worker > app/deploy/worker.yaml; release v1.1.0
get_with_driver v1.0.0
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
record git merge --no-edit update || { record $PKG resolve; record git commit --no-edit; }
record $PKG check; record $PKG status
grep -q "$WANT" app/worker.yaml || grep -q 'render' "$W/out" || fault "the new Deployment lacks '$WANT', and nothing says to render"
