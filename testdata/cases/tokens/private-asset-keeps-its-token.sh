#!/bin/bash
# A user expects: GH_TOKEN reads a private release asset on a laptop, in a job on github.com, and beside
# gh's variables for an Enterprise server. It follows the API's redirect for a renamed repository,
# and never reaches the storage host to which the API sends the download.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
serve_github
catalog; release v1.0.0; asset private v1.0.0; echo invented-reader > "$W/reader"; team
reads() { name=$1 address=$2; shift 2; record env XDG_CACHE_HOME="$W/cache-$name" "$@" $PKG get "$address/v1.0.0/install.yaml" "$name" && grep -rq relay:1.0.0 "$name" || fault "the asset is not read: $name"; }
reads laptop "$ASSETS" GH_TOKEN=invented-reader
reads job "$ASSETS" GITHUB_ACTIONS=true GITHUB_SERVER_URL=https://github.com GITHUB_TOKEN=invented-reader
reads renamed "${ASSETS/relay/former}" GH_TOKEN=invented-reader
reads two-hosts "$ASSETS" GH_TOKEN=invented-reader GH_HOST=git.example.com GH_ENTERPRISE_TOKEN=invented-enterprise
grep -v -e '^api.github.com ' -e '^github.com ' "$W/requests" | grep invented-reader >> "$W/out" && fault "the token left GitHub"
grep 'github.com .*invented-enterprise' "$W/requests" >> "$W/out" && fault "the server's token was sent to github.com"
exit 0
