#!/bin/bash
# A user expects: an ApplicationSet's source is checked like an Application's, as the manual says.
# Upstream adds a Role in a new subfolder, which a source without `recurse` never deploys.
# CONTROL=1 leaves out the trigger: the same source is in an Application.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/argo-cd/helpers.bash" || exit 2
catalog; web 1.0.0; release v1.0.0; web 1.0.1; mkdir web/rbac
printf 'apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata:\n  name: reader\nrules:\n- {apiGroups: [""], resources: [configmaps], verbs: [get]}\n' > web/rbac/role.yaml; release v1.0.1
team; if trigger; then application_set; else application; fi; fetch; update
! clean || fault "clean, but Argo CD deploys the new image without the new Role"
exit 0
