#!/bin/bash
# A user expects: over three updates, the version of a fork and its README follow upstream or rise for
# Flux. A fork that has the version of upstream cannot do that, so it is told about `reconcileStrategy`.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need helm
catalog; mkdir -p relay/templates
workload Deployment relay | sed 's/1.0.0/{{ .Chart.AppVersion }}/' > relay/templates/deployment.yaml
readme() { echo "![Version: $1](https://img.shields.io/badge/Version-${1//-/--}-blue) ![AppVersion: $2]"; }
publish() { chart "$1" "$2"; readme "$1" "$2" > relay/README.md; release "v$2"; }
publish 1.4.0 3.4.0; publish 1.4.1 3.4.1; publish 1.4.1 3.4.2; publish 1.4.2 3.4.3
start() { new_team; quietly get "$URL/relay@$1" relay; helm_release 'port: 25' | sed 's|\./app|./relay|; /Revision/d' > release.yaml; }
start v3.4.0; set_version 1.4.0-acme.1; readme 1.4.0-acme.1 3.4.0 > relay/README.md; save fork
for step in 3.4.1=1.4.1-acme.1 3.4.2=1.4.1-acme.2 3.4.3=1.4.2-acme.2; do
  must update "relay@v${step%=*}" --commit --fail-on-review
  committed relay/Chart.yaml "^version: ${step#*=}"
  [ "$(lines relay/README.md)" = "$(readme "${step#*=}" "${step%=*}")" ] || fault "the README has $(cat relay/README.md)"
done
start v3.4.1; save fork
must update relay@v3.4.2; needs_review not-applied; says 'reconcileStrategy: Revision'
exit 0
