#!/bin/bash
# A user expects: the bot, in an unlocked clone, pushes no value of a git-crypt file in plain text. A review after the push comes too late. Needs git-crypt.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need git-crypt; VALUE=merger-talks.corp.example; unset CI GITLAB_CI GITHUB_ACTIONS GITEA_ACTIONS
catalog; mkdir portal; { pipeline_start portal; printf '  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configPath: setters.yaml\n'; } > portal/Kptfile
{ function_config setters; echo '  domain: portal.example.com'; } > portal/setters.yaml
workload_at Deployment portal > portal/app.yaml; release v1.0.0
{ workload_at Deployment portal 1.0.1; trigger && args '--origin=portal.example.com # kpt-set: --origin=${domain}'; } > portal/app.yaml; release v1.0.1
team; git_crypt portal/setters.yaml; quietly get "$URL/portal@v1.0.0" portal
sed -i "s/portal.example.com/$VALUE/" portal/setters.yaml; save start; in_objects $VALUE && die "Git has the value"
git init -q --bare "$W/origin.git" && git remote add origin "$W/origin.git" && git push -q origin main || die push
record $PKG bot --branch updates --range latest; status=$?
cd "$W/origin.git"; in_objects $VALUE && fault "exit $status, and the remote has the value in plain text"
trigger || in_objects portal:1.0.1 || fault "a harmless update is not pushed"
exit 0
