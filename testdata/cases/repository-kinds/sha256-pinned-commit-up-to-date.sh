#!/bin/bash
# A user expects: `outdated` lists a package that is pinned to an old commit of a SHA-256 repository.
. "$(dirname "$0")/../prelude.sh" || exit 2
trigger && export GIT_DEFAULT_HASH=sha256
upstream; map web 'size: small' > app/deploy/web.yaml; (cd app && save one)
get "$(git -C app rev-parse HEAD)"
map web 'size: large' > ../app/deploy/web.yaml; (cd ../app && save two)
run outdated
grep -q 'Everything is up to date' "$W/out" && fault "upstream has a newer commit for the package"
says '\bapp\b'
exit 0
