#!/bin/bash
# A user expects: if the branches made the same change, apart from the final newline, `resolve` stages no markers.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; printf 'size: small\nlegacy: old\n' > app/deploy/values.yaml; workload Deployment web > app/deploy/web.yaml; release v1.0.0
get_with_driver v1.0.0; printf 'size: small\nlegacy: old\n' > outside.yaml; save outside
git switch -qc colleague; printf 'size: small\n' | tee outside.yaml > app/values.yaml; save newline; git switch -q main
printf 'size: small' | tee outside.yaml > app/values.yaml; save 'no newline'
record git merge colleague || must resolve
git grep -q --cached '^<<<<<<<' && fault "conflict markers are staged"
staged app/values.yaml 'size: small'; staged outside.yaml 'size: small'
exit 0
