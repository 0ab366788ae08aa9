#!/bin/bash
# A user expects: an update stops if an overlay's copy of a config file hides a setting that upstream adds,
# as it does if a patch's copy of `args` hides a new flag. The overlay changed only the log level.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kubectl

upstream; cd app; mkdir shop; cd shop
{ workload Deployment web; printf '      volumes:\n      - name: conf\n        configMap:\n          name: conf\n'; } > web.yaml
printf 'log: info\nlisten: 8080\n' > app.yaml
printf 'resources:\n- web.yaml\nconfigMapGenerator:\n- name: conf\n  files:\n  - app.yaml\n' > kustomization.yaml; release v1.0.0
sed -i 's/:1.0.0/:1.0.1/' web.yaml
trigger && echo 'store: /var/lib/web' >> app.yaml
release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; mkdir prod
printf 'log: warn\nlisten: 8080\n' > prod/app.yaml
printf 'resources:\n- ../shop\nconfigMapGenerator:\n- name: conf\n  behavior: merge\n  files:\n  - app.yaml\n' > prod/kustomization.yaml; save edit
run update shop@v1.0.1 --fail-on-review; status=$?
trigger && [ $status = 3 ] && exit 0
[ $status = 0 ] || fault "the update fails"
kubectl kustomize prod > "$W/built" || fault "it does not build"
trigger && ! grep -q /var/lib/web "$W/built" && fault "clean, and prod runs the new image without its new setting"
exit 0
