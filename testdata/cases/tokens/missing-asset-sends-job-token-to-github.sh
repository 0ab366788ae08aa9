#!/bin/bash
# A user expects: the write token of a job on Gitea goes to that Gitea alone, as docs/security.md says.
# The package follows a release asset on GitHub. Upstream has pushed the tag, but not yet uploaded the file.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
serve_github
catalog; release v1.0.0; release v1.0.1; asset public v1.0.0
trigger || asset public v1.0.1
team; quietly get "$ASSETS/v1.0.0/install.yaml" relay; save get
export GITEA_ACTIONS=true GITHUB_SERVER_URL=https://git.example.com GITHUB_REPOSITORY=acme/team GH_TOKEN=invented-gitea-write-token
record $PKG update relay@latest
grep -q 'download/v1.0.1/' "$W/requests" || { cat "$W/out"; die "the new asset was not requested"; }
grep -v '^git.example.com ' "$W/requests" | grep "$GH_TOKEN" >> "$W/out" && fault "Gitea's token was sent to GitHub"
exit 0
