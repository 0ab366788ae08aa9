#!/bin/bash
# A user expects: if kustomize is killed while it builds the overlay that patches a Flux Kustomization, the update
# is not clean, since the package was then built without those patches.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need kustomize
catalog; mkdir shop; lists web.yaml > shop/kustomization.yaml
workload Deployment web > shop/web.yaml; release v1.0.0
{ workload Deployment web; printf '  revisionHistoryLimit: 3\n'; } > shop/web.yaml; release v1.0.1
team; quietly get "$URL/shop@v1.0.0" shop; mkdir cluster
{ object kustomize.toolkit.fluxcd.io/v1 Kustomization shop
  printf 'spec:\n  path: ./shop\n  sourceRef: {kind: GitRepository, name: flux-system}\n'; } > cluster/shop.yaml
{ lists shop.yaml
  printf 'patches:\n- target: {kind: Kustomization}\n  patch: |\n    - {op: add, path: /spec/targetNamespace, value: prod}\n'
} > cluster/kustomization.yaml; save start
mkdir "$W/bin"; cat > "$W/bin/kustomize" <<END
#!/bin/bash
grep -qs cluster "\${@: -1}/kustomization.yaml" && kill -KILL \$\$
exec $(command -v kustomize) "\$@"
END
chmod +x "$W/bin/kustomize"
trigger && PATH=$W/bin:$PATH
must update shop@v1.0.1
if trigger; then says "killed by signal 9"; needs_review not-checked; else clean || fault "a needless stop"; fi
