#!/bin/bash
# A user expects: the report says what a changed template does to the output, and only counts documentation and tests.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm; chart_upstream
service() { printf 'apiVersion: v1\nkind: Service\nmetadata:\n  name: notes\nspec:\n  ports:\n  - {name: datagrams, protocol: UDP, port: 53}\n'; }
snapshot() { deployment notes notes:1; printf '      hostNetwork: %s\n' "$1"; }
{ service; printf '  {{- if .Values.replicas }}\n  - {name: streams, protocol: TCP, port: 53}\n  {{- end }}\n'; } > "$T/service.yaml"
mkdir "$T/../tests"; snapshot false > "$T/../tests/expected.yaml"; release v1.0.0
service > "$T/service.yaml"; snapshot true > "$T/../tests/expected.yaml"; echo Notes > "$T/../README.md"
deployment indexer example.org/indexer:3 > "$T/indexer.yaml"; release v1.0.1
get v1.0.0
must update app@v1.0.1 --dry-run; says 'TCP|streams'; says 'Added +Deployment indexer'; says 'indexer 3'
says 'documentation and tests in 2 files'; clean || fault "the update stops for the expected output of a test"
must update app@v1.0.1 --dry-run --format details; says 'TCP|streams'; says README.md
exit 0
