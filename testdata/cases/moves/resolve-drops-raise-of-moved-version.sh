#!/bin/bash
# A user expects: a conflict, as with plain Git, if one branch raises a version that the other moved.
# Neither the driver nor `resolve` may settle it, whether it moved within its file or out of it.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
catalog; mkdir app; with_chart 3.4.0 > app/release.yaml; release v1.0.0
team_with_driver; must get $URL/app@v1.0.0 app; save get
git switch -qc raise; sed -i.bak s/3.4.0/3.4.1/ app/release.yaml; rm app/*.bak; save raise
for file in release source; do
  git switch -qc $file main
  with_reference > app/release.yaml; { echo ---; artifact 3.4.0; } >> app/$file.yaml; save move
  record git merge raise && fault "the driver dropped the new version"
  run resolve; says 'OCIRepository/web spec.ref.tag'
  [ -n "$(git ls-files --unmerged)" ] || fault "resolve dropped the new version"
  has app/release.yaml 3.4.1
  git checkout -q --ours app/release.yaml; git add app; record git commit --no-edit
  says moved-value
done
exit 0
