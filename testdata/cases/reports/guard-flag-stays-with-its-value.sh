#!/bin/bash
# A user expects: if flags take their values as separate arguments, the report shows each new value next to its flag.
# Nobody can tell what `--listen, --login; 9090, nobody` does.
. "$(dirname "$0")/../prelude.sh" || exit 2
workload() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\n  labels:\n    app: %s\nspec:\n  replicas: 1\n  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n    spec:\n      containers:\n' "$1" "$1" "$1" "$1"; }
container() { printf '      - name: %s\n        image: example.org/%s\n' "$1" "$2"; }
app() { workload relay; container main relay:1.0.0; echo '        args:'; printf '        - %s\n' "$@"; }
upstream
app --port '"8080"' --mode strict > app/deploy/relay.yaml; release v1.0.0
app --listen '"9090"' --login nobody > app/deploy/relay.yaml; release v1.0.1
get v1.0.0
run update app@v1.0.1 || fault "the update fails"
grep -q nobody app/relay.yaml || die "the flag did not arrive"
together() { tr '\n' ' ' < "$W/out" | grep -qE -e "$1[^[:alnum:]]+$2"; }
together --listen 9090 && together --login nobody || fault "a flag is apart from its value"
exit 0
