#!/bin/bash
# A user expects: no review if upstream adds a port and a mode to a Secret whose password the team set, or a placeholder to
# a Secret whose placeholders the team leaves as they are, because its overlay deletes that Secret. Needs kustomize.
. "$(dirname "$0")/../prelude.sh" || exit 2
lists() { echo resources:; printf -- '- %s\n' "$@"; }
need kustomize
upstream; cd app; mkdir wiki; workload Deployment wiki > wiki/app.yaml; lists app.yaml db.yaml demo.yaml > wiki/kustomization.yaml
{ object v1 Secret db; printf 'stringData:\n  user: wiki\n  password: change-me\n'; } > wiki/db.yaml
{ object v1 Secret demo; printf 'stringData:\n  password: change-me\n'; } > wiki/demo.yaml; release v1.0.0
printf '  port: "5432"\n  sslmode: require\n' >> wiki/db.yaml; echo '  token: change-me' >> wiki/demo.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/wiki@v1.0.0" wiki; sed -i s/change-me/Pq72mXv9LtRe/ wiki/db.yaml; mkdir prod
{ object v1 Secret demo; echo '$patch: delete'; } > prod/no-demo.yaml; { lists ../wiki; printf 'patches:\n- path: no-demo.yaml\n'; } > prod/kustomization.yaml; save start
record $PKG update wiki@v1.0.1 --fail-on-review || fault "the update stops"
grep -q sslmode wiki/db.yaml && grep -q Pq72mXv9LtRe wiki/db.yaml || fault "the Secret is wrong"
exit 0
