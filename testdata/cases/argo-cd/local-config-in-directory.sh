#!/bin/bash
# A user expects: an update that Argo CD cannot sync is not clean.
# Upstream starts to ship a policy file. A `directory` source applies local config too, and no cluster knows this kind.
# CONTROL=1 leaves out the trigger: upstream names the file pkgupdate.policy.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/argo-cd/helpers.bash" || exit 2
file=pkgupdate.policy; trigger && file=pkgupdate.yaml
catalog; web 1.0.0; release v1.0.0; web 1.0.1
printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nmetadata:\n  name: update-policy\n  annotations: {config.kubernetes.io/local-config: "true"}\nprotect:\n- {resource: Deployment/web, path: spec.replicas}\n' > web/$file; release v1.0.1
team; application; fetch; update
! clean || ! grep -qs 'kind: UpdatePolicy' apps/web/*.yaml || fault "clean, but Argo CD syncs nothing: the kind UpdatePolicy is unknown"
exit 0
