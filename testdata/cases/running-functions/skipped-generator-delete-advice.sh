#!/bin/bash
# A user expects: if upstream replaces a resource by a generator that was skipped, the report offers no command to delete
# that resource, which the generator writes again.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
. "$CHECKOUT/testdata/cases/running-functions/without-kpt.bash" || exit 2
without_kpt
catalog; mkdir app; kptfile '' > app/Kptfile
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: banner\n  namespace: shop\ndata:\n  text: hello\n' > app/banner.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: routes\n  namespace: shop\ndata:\n  home: /\n' > app/routes.yaml
printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: web\n  namespace: shop\n' > app/account.yaml
release v1.0.0
printf 'apiVersion: gen.example.com/v1\nkind: RouteSet\nmetadata:\n  name: routes\n  annotations:\n    config.kubernetes.io/local-config: "true"\nspec:\n  home: /\n' > app/route-set.yaml
kptfile 'pipeline:\n  mutators:\n    - image: registry.example.com/acme/generate-routes:v1\n' > app/Kptfile
rm app/banner.yaml; if trigger; then rm app/routes.yaml; fi
release v1.1.0
team; must get "$URL/app@v1.0.0"; save add
run update app@v1.1.0 --render=best-effort || fault "the update fails"
grep -E '^ *kubectl delete' "$W/out" | grep -q 'configmap/routes' && fault "it advises deleting what the skipped generator may write again"
says 'Render before you delete'
exit 0
