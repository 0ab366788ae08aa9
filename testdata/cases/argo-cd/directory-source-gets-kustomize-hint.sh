#!/bin/bash
# A user expects: for a new subfolder in an Argo CD directory source, the hint names `directory.recurse`.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize; upstream; deployment web web:1 > app/deploy/web.yaml; release v1.0.0
mkdir app/deploy/worker; deployment worker worker:1 > app/deploy/worker/worker.yaml; release v1.0.1
team; git remote add origin $U/team.git
recurse=true; trigger && recurse=false
cat > set.yaml <<END
apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: apps}
spec:
  generators:
    - list: {elements: [{name: app}]}
  template:
    metadata: {name: "{{name}}"}
    spec:
      project: default
      source: {repoURL: "$U/team.git", path: "{{name}}", directory: {recurse: $recurse}}
END
save argo
get_app v1.0.0; must update app@v1.0.1; updated app v1.0.1
trigger && says recurse
exit 0
