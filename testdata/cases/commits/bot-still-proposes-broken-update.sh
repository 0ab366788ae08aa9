#!/bin/bash
# A user expects: the bot pushes an update that breaks an overlay to its own branch, where a person repairs it. The main branch stays. Needs kustomize.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need kustomize; unset CI GITLAB_CI GITHUB_ACTIONS GITEA_ACTIONS
catalog; mkdir api; workload_at Deployment api > api/api.yaml; release v1.0.0
rm api/api.yaml; workload_at Deployment api 1.0.1 > api/server.yaml; release v1.0.1
team; quietly get "$URL/api@v1.0.0" api; lists api/api.yaml > kustomization.yaml; save start
git init -q --bare "$W/origin.git" && git remote add origin "$W/origin.git" && git push -q origin main || die push
record $PKG bot --branch updates --range latest || fault "the bot exits $?"
git -C "$W/origin.git" grep -q api:1.0.1 updates || fault "the update is not on the bot's branch"
git -C "$W/origin.git" grep -q api:1.0.1 main && fault "the main branch has it"
exit 0
