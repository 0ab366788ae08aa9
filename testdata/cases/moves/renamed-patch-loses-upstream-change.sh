#!/bin/bash
# A user expects: upstream's change follows a patch file that the team renamed, also if the same release
# adds another patch for that Deployment. Plain Git does that.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
catalog; mkdir web; workload Deployment web > web/deployment.yaml
{ header Deployment web; pod main; printf '        args:\n        - --verbose\n'; } > web/flags.yaml
printf 'resources:\n- deployment.yaml\npatches:\n- path: flags.yaml\n' > web/kustomization.yaml; release v1.0.0
echo '        - --require-login' >> web/flags.yaml
if trigger; then
  { header Deployment web; pod main; printf '        ports:\n        - containerPort: 9090\n'; } > web/metrics.yaml
  echo '- path: metrics.yaml' >> web/kustomization.yaml
fi
release v1.0.1
team; must get "$URL/web@v1.0.0" web; save get
git mv web/flags.yaml web/flags-patch.yaml; sed -i s/flags.yaml/flags-patch.yaml/ web/kustomization.yaml; save rename
run update web@v1.0.1 || fault "the update fails"
grep -q -e --require-login web/flags-patch.yaml || fault "upstream's new flag is lost"
[ "$(grep -c flags-patch.yaml web/kustomization.yaml)" = 1 ] || fault "the patch is not listed once"
trigger && { grep -q 9090 web/metrics.yaml || fault "upstream's new patch is missing"; }
exit 0
