#!/bin/bash
# A user expects: an update that Argo CD cannot sync is not clean.
# Self-heal creates an expired Job again, so the old Job is usually there, and its new template is refused.
# CONTROL=1 leaves out the trigger: the Job is a hook, which Argo CD recreates.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/argo-cd/helpers.bash" || exit 2
meta='annotations: {argocd.argoproj.io/hook: Sync}'; trigger && meta='labels: {app: web}'
catalog; for v in 1.0.0 1.0.1; do web $v; job $v "$meta" 'ttlSecondsAfterFinished: 600' > web/job.yaml; release v$v; done
team; application; fetch; update
if trigger; then ! clean || fault "clean, but Argo CD fails on the Job's immutable template"; else clean || fault "a needless review"; fi
exit 0
