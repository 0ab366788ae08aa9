#!/bin/bash
# A user expects: a rollback in a file that .krmignore lists is not taken for an update that kpt
# skipped. If nothing distinguishes the two, the update needs a review.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
printf 'values.yaml\nrun.sh\n' > app/deploy/.krmignore
echo true > app/deploy/run.sh
printf 'workers: 2\na: a\nlevel: info\nb: b\n' > app/deploy/values.yaml
map web 'size: small' > app/deploy/web.yaml; release v1.0.0
sed -i 's/workers: 2/workers: 8/' app/deploy/values.yaml; release v1.0.1
sed -i s/small/large/ app/deploy/web.yaml; release v1.0.2
echo 'new: key' >> app/deploy/values.yaml; release v1.0.3
get v1.0.0
quietly update app@v1.0.1 --commit
sed -i 's/workers: 8/workers: 2/' app/values.yaml; chmod +x app/run.sh; save 'Eight workers are too many'

rollback_stays() {
  must update "app@$1"
  updated app "$1"
  has app/values.yaml 'workers: 2'
  [ -x app/run.sh ] || fault "the mode is reverted"
  clean || fault "a needless review"
  git reset -q --hard
}
squash() { git checkout -q --orphan "$1" && save squashed; }

# kpt was never used.
rollback_stays v1.0.2
squash without-kpt
rollback_stays v1.0.2

# kpt fetched the package, but the history shows the rollback, also beside another edit.
git switch -q main
sed -i "s/^  name: web/&\n  annotations:\n    internal.kpt.dev\/upstream-identifier: '|ConfigMap|default|web'/" app/web.yaml
save kpt
rollback_stays v1.0.2
sed -i s/info/debug/ app/values.yaml; save level
rollback_stays v1.0.3

squash with-kpt
must update app@v1.0.3
says 'Verdict: review \(.*guessed'
says 'values.yaml lacks earlier changes'
