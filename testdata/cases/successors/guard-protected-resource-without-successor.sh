#!/bin/bash
# A user expects: no review if upstream drops a resource that the team has protected in order to keep it, and adds an unrelated one.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir shop; workload Deployment web > shop/web.yaml; workload Deployment mailer > shop/mailer.yaml; release v1.0.0
rm shop/mailer.yaml; { object v1 ConfigMap theme; printf 'data:\n  color: blue\n'; } > shop/theme.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; quietly protect --package shop Deployment/mailer; save start
record $PKG update shop@v1.0.1 --fail-on-review || fault "the update stops"
[ -f shop/mailer.yaml ] && [ -f shop/theme.yaml ] || fault "a resource is missing"
exit 0
