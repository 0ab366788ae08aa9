#!/bin/bash
# A user expects: no review for a hook Job, which Argo CD recreates, whatever its file is called.
# CONTROL=1 leaves out the trigger: the file's name does not start with "hook".
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/argo-cd/helpers.bash" || exit 2
hook='annotations: {helm.sh/hook: "pre-install,pre-upgrade"}'
file=migrate.yaml; trigger && file=hook-migrate.yaml
catalog; for v in 1.0.0 1.0.1; do web $v; job $v "$hook" 'backoffLimit: 2' > web/$file; release v$v; done
team; application; fetch; update
clean || fault "a review for a Job that Argo CD recreates"
exit 0
