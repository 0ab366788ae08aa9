#!/bin/bash
# A user expects: if an update removes the folder that Argo CD deploys, it is not clean, also if a
# JSON file of a Git `files` generator names that folder.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; mkdir app/deploy/plain
map meter 'level: one' > app/deploy/plain/config.yaml; release v1.0.0
map meter 'level: two' > app/deploy/plain/config.yaml
trigger && mv app/deploy/plain app/deploy/standard
release v1.1.0
get v1.0.0; mkdir -p services/meter
echo '{"title": "meter", "folder": "app/plain"}' > services/meter/app.json
cat > set.yaml <<END
apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata:
  name: services
spec:
  generators:
  - git:
      repoURL: $U/team.git
      files: [{path: 'services/*/app.json'}]
  template:
    metadata: {name: '{{title}}'}
    spec:
      source: {repoURL: $U/team.git, path: '{{folder}}'}
END
save applications
must update app@v1.1.0
needs_review warning
if trigger; then says 'app.json'; else says 'Verdict: clean'; fi
