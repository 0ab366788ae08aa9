#!/bin/bash
# A user expects: every strategy writes merge comments.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
map web 'tag: v1' > app/deploy/web.yaml; release v1.0.0
map web 'tag: v2' > app/deploy/web.yaml; map new 'a: b' > app/deploy/new.yaml; release v1.0.1
get v1.0.0
for strategy in fast-forward resource-merge copy-merge force-delete-replace; do
  must update app@v1.0.1 --strategy $strategy
  grep -q kpt-merge app/web.yaml && grep -q kpt-merge app/new.yaml || fault "$strategy writes no merge comments"
  must undo app
done
