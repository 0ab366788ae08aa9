#!/bin/bash
# A user expects: in a clone that has not downloaded its Git LFS files, a pointer stays, and with
# it the edits that it stands for.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
for version in 0 1; do
  map one "version: v$version" > app/deploy/one.yaml
  { map a "version: v$version"; echo ---; map "b$version" 'x: y'; } > app/deploy/several.yaml
  echo "{\"version\": $version}" > app/deploy/data.json
  map web "version: v$version" > app/deploy/web.yaml
  release v1.0.$version
done
get v1.0.0
pointers='app/one.yaml app/several.yaml app/data.json'
for file in $pointers; do
  printf 'version https://git-lfs.github.com/spec/v1\noid sha256:%064d\nsize 80\n' 1 > "$file"
done
save pointers
must update app@v1.0.1
has app/web.yaml 'version: v1'
git diff --quiet -- $pointers || fault "a pointer was changed"
says 'one.yaml is a Git LFS pointer in this clone'
says 'Verdict: review \(.*not-applied'
