#!/bin/bash
# A user expects: a job outside github.com reads a private release asset with GH_COM_TOKEN, which
# docs/security.md names as the token for github.com. In such a job, GH_TOKEN is taken by the job's own host.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
serve_github
catalog; release v1.0.0; asset private v1.0.0; echo invented-reader > "$W/reader"
if trigger; then export GITEA_ACTIONS=true GITHUB_SERVER_URL=https://git.example.com GH_TOKEN=invented-gitea-token GH_COM_TOKEN=invented-reader
else export GH_TOKEN=invented-reader; fi
team; record $PKG get "$ASSETS/v1.0.0/install.yaml" relay || fault "the private asset is not read"
grep -rq relay:1.0.0 relay || fault "the package lacks the asset"
exit 0
