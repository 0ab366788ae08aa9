#!/bin/bash
# A user expects: if a new release only renders an empty "env:", as many charts do, the team's own variable
# stays and the update needs no review.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app || die cd
mkdir web
printf 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\nspec:\n  containers:\n  - name: web\n    image: example.org/web:1.0.0\n    workingDir: /srv\n' > web/pod.yaml; release v1.0.0
sed -i s/1.0.0/1.0.1/ web/pod.yaml; trigger && sed -i 's/^    image: .*/&\n    env:/' web/pod.yaml; release v1.0.1
cd "$W"; team; must get "$U/app.git/web@v1.0.0" web; save get
printf '    env:\n    - name: REGION\n      value: north\n' >> web/pod.yaml; save region
run update web@v1.0.1 --fail-on-review || fault "the update stops for a review"
grep -q north web/pod.yaml && grep -q web:1.0.1 web/pod.yaml && [ "$(grep -c env: web/pod.yaml)" = 1 ] || fault "the result is wrong"
exit 0
