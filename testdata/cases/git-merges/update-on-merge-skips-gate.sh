#!/bin/bash
# A user expects: an update that a hook makes during a merge obeys the policy's failOnReview, or at least says that it needs a review.
# Here upstream makes a container privileged.
. "$(dirname "$0")/../prelude.sh" || exit 2
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n        - name: web\n          image: web:%s\n' "$1"; }
upstream; web 1.0.0 > app/deploy/web.yaml; release v1.0.0
web 1.0.1 > app/deploy/web.yaml
trigger && printf '          securityContext:\n            privileged: true\n' >> app/deploy/web.yaml
release v1.0.1; get_with_driver v1.0.0
printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nfailOnReview: true\n' > app/pkgupdate.yaml; save policy
git config branch.main.pkgupdate app; git switch -qc raise || die switch
perl -0pi -e 's/ref: v1.0.0/ref: v1.0.1/' app/Kptfile; save raise; git switch -q main
record git merge --no-ff --no-edit raise
if ! trigger; then says 'Verdict: clean'; staged app/web.yaml web:1.0.1; exit 0; fi
refused needs-review; needs_review new-privileges; says 'a privileged container'
staged app/web.yaml web:1.0.0
record git commit --no-edit && fault "the second try passed the gate"
says 'with --no-verify, then run `pkgupdate update app --no-fail-on-review`'
record git commit --no-edit --no-verify || fault "the advised commit failed"
run update app --no-fail-on-review || fault "the advised update failed"
has app/web.yaml web:1.0.1
