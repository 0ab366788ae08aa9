#!/bin/bash
# A user expects: if the update raises the fork's version for Flux, a label that follows it is no lost override.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm; chart_upstream
sed -i '0,/^metadata:/s//&\n  annotations: {chart: "{{ .Chart.Name }}-{{ .Chart.Version }}"}/' "$T/deployment.yaml"
release v1.0.0; sed -i 's/^  *image:.*/&\n&PullPolicy/; s/image:.*PullPolicy$/imagePullPolicy: Always/' "$T/deployment.yaml"; release v1.0.1
get v1.0.0; sed -i 's/^version:.*/version: 3.0.0/' app/Chart.yaml
helm_release 'replicas: 2' | grep -v reconcileStrategy > release.yaml; save fork
must update app@v1.0.1
grep -q '^version: 3.0.0$' app/Chart.yaml && fault "the version was not raised"
clean || fault "the update needs a review"
exit 0
