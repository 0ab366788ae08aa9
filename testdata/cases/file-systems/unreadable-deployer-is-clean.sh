#!/bin/bash
# A user expects: if they may not read a committed file with a Flux Kustomization whose patch the update breaks, the
# update is not clean. It may fail, or ask for a review.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
upstream; cd app; mkdir shop; printf 'resources:\n- web.yaml\n' > shop/kustomization.yaml
workload Deployment web > shop/web.yaml; release v1.0.0; sed -i 's/name: main/name: server/' shop/web.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" apps/shop; mkdir -p clusters/prod
cat > clusters/prod/shop.yaml << 'END'
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: shop, namespace: flux-system}
spec:
  path: ./apps/shop
  sourceRef: {kind: GitRepository, name: flux-system}
  patches:
  - target: {kind: Deployment, name: web}
    patch: |
      - {op: test, path: /spec/template/spec/containers/0/name, value: main}
      - {op: add, path: /spec/replicas, value: 4}
END
save get
# Root can read everything, so it gives up that right.
unset TESTS_FORK_SERVER  # it would keep that right
AS=; [ "$(id -u)" = 0 ] && AS="setpriv --bounding-set -dac_override,-dac_read_search --inh-caps -all"
trigger && { chmod 000 clusters/prod/shop.yaml; $AS cat clusters/prod/shop.yaml 2> /dev/null && die "the file can be read"; }
record $AS $PKG update apps/shop@v1.0.1 --fail-on-review; status=$?
[ $status = 0 ] && fault "clean, although the deployer could not be read and no longer builds"
[ $status = 3 ] || die "exit code $status"
exit 0
