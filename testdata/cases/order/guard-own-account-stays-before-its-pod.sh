#!/bin/bash
# What must hold: the team put a ServiceAccount before the Pod that now uses it, since the cluster refuses a Pod whose
# account is missing. Upstream moves an unrelated first document to the end. The account still comes first, or the update stops.
. "$(dirname "$0")/../prelude.sh" || exit 2
doc() { printf -- '---\napiVersion: v1\nkind: %s\nmetadata:\n  name: probe\n' $1; case $1 in
  Service) printf 'spec:\n  selector:\n    app: probe\n  ports:\n  - port: 80\n';;
  ConfigMap) printf 'data:\n  mode: fast\n';;
  Pod) printf '  labels:\n    app: probe\nspec:\n  containers:\n  - name: main\n    image: example.org/probe:1.0.0\n';; esac; }
docs() { for kind; do doc $kind; done; }
upstream; cd app; mkdir probe; docs Service ConfigMap Pod > probe/all.yaml; release v1.0.0; docs ConfigMap Pod Service > probe/all.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/probe@v1.0.0" probe; { docs Service ConfigMap ServiceAccount Pod; echo '  serviceAccountName: probe'; } > probe/all.yaml; save start
record $PKG update probe@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && exit 0
[ $status = 0 ] || fault "the update exits $status"
line() { grep -n -m1 -x "kind: $1" probe/all.yaml | cut -d: -f1; }
[ "$(line ServiceAccount)" -lt "$(line Pod)" ] || fault "clean, but the Pod now comes before its account"
exit 0
