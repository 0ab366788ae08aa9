#!/bin/bash
# A user expects: no review for a hook Job, which Argo CD recreates, if an ApplicationSet deploys the package.
# CONTROL=1 leaves out the trigger: the same source is in an Application.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/argo-cd/helpers.bash" || exit 2
hook='annotations: {helm.sh/hook: "pre-install,pre-upgrade"}'
catalog; for v in 1.0.0 1.0.1; do web $v; job $v "$hook" 'backoffLimit: 2' > web/job.yaml; release v$v; done
team; if trigger; then application_set; else application; fi; fetch; update
clean || fault "a review for a Job that Argo CD recreates"
exit 0
