#!/bin/bash
# A user expects: the mark that a colleague's `kpt fn render` appends to the blueprint annotation
# conflicts neither with a new version in that annotation nor with a removal, in either direction.
. "$(dirname "$0")/../prelude.sh" || exit 2
bucket() {
  cat <<END
---
apiVersion: storage.cnrm.cloud.google.com/v1beta1
kind: StorageBucket
metadata:
  name: $1
  annotations:
    cnrm.cloud.google.com/blueprint: cnrm/bucket/$2
spec:
  location: $3
END
}
upstream
{ bucket logs v1.0.0 eu; bucket old v1.0.0 asia; } > app/deploy/bucket.yaml; release v1.0.0
bucket logs v1.0.1 eu > app/deploy/bucket.yaml; release v1.0.1
get_with_driver v1.0.0
git switch -qc colleague
sed -i 's/location: eu/location: us/' app/bucket.yaml
trigger && sed -i 's#bucket/v1.0.0#&,krm-fn#' app/bucket.yaml
save render
git switch -q main
quietly update app@v1.0.1 --commit
for sides in 'main colleague' 'colleague main'; do
  git switch -q --detach "${sides% *}"
  record git merge "${sides#* }" || fault "the merge stops at kpt's mark"
  committed app/bucket.yaml 'bucket/v1.0.1'
  committed app/bucket.yaml 'location: us'
  grep -q 'name: old' app/bucket.yaml && fault "the removed bucket stays"
done
exit 0
