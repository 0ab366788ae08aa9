#!/bin/bash
# A user expects: `resolve` finishes a merge of two updates in a SHA-256 repository, whose upstream has SHA-1.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; for n in 0 1 2; do map web "key: value$n" > app/deploy/web.yaml; release v1.$n.0; done
trigger && export GIT_DEFAULT_HASH=sha256
get_with_driver v1.0.0
git switch -qc other; must update app@v1.2.0 --commit
git switch -q main; must update app@v1.1.0 --commit
record git merge --no-edit other && die "no conflict"
run resolve || fault "resolve failed"
record git commit --no-edit || fault "the commit failed"
committed app/web.yaml 'key: value2'
exit 0
