#!/bin/bash
# A user expects: if upstream renames a Deployment in place and adds a label to its selector, while the Service keeps
# its name, the team's edit follows and one Deployment remains. Plain Git does that.
. "$(dirname "$0")/../prelude.sh" || exit 2
workload() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels:\n      app: relay\n%b  template:\n    metadata:\n      labels:\n        app: relay\n%b    spec:\n      containers:\n      - name: main\n        image: example.org/relay:%s\n        envFrom:\n        - configMapRef:\n            name: relay\n        ports:\n        - containerPort: 7000\n          hostPort: 7000\n        resources:\n          limits:\n            memory: 256Mi\n' "$1" "${3:+      $3\n}" "${3:+        $3\n}" "$2" > relay/deployment.yaml; }
upstream; cd app || die cd
mkdir relay; workload relay 2.0.0
printf 'apiVersion: v1\nkind: Service\nmetadata:\n  name: relay\nspec:\n  selector:\n    app: relay\n  ports:\n  - port: 7000\n' > relay/service.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: relay\ndata:\n  MODE: fast\n' > relay/config.yaml; release v2.0.0
workload relay-0 2.1.0 "$(trigger && echo 'shard: first')"; release v2.1.0
cd "$W"; team; must get "$U/app.git/relay@v2.0.0" relay; save get; sed -i s/256Mi/900Mi/ relay/deployment.yaml; save memory
run update relay@v2.1.0 || fault "the update fails"
[ "$(cat relay/*.yaml | grep -c '^kind: Deployment')" = 1 ] || fault "two Deployments claim one host port, and the new one lacks the team's limit"
grep -q 'name: relay-0' relay/deployment.yaml && grep -q 900Mi relay/deployment.yaml || fault "the rename or the edit is lost"
exit 0
