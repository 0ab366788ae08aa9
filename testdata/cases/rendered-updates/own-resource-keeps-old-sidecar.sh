#!/bin/bash
# A user expects: a review if your own resource keeps a value that upstream's script has replaced.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
deployment() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels: {app: %s}\n  template:\n    metadata:\n      labels: {app: %s}\n    spec:\n      containers:\n      - name: main\n        image: %b\n' $1 $1 $1 "$2"; }

cat > app/deploy/Kptfile <<'END'
apiVersion: kpt.dev/v1
kind: Kptfile
metadata:
  name: app
pipeline:
  mutators:
  - image: gcr.io/kpt-fn/starlark:v0.5.0
    configMap:
      agent: quay.io/agent:1.0.0
      source: |
        def add_agent(items, image):
          for item in items:
            if item["kind"] == "Deployment":
              containers = item["spec"]["template"]["spec"]["containers"]
              if "agent" not in [c["name"] for c in containers]:
                containers.append({"name": "agent", "image": image})
        add_agent(ctx.resource_list["items"], ctx.resource_list["functionConfig"]["data"]["agent"])
END
deployment web web:1.0.0 > app/deploy/web.yaml; release v1.0.0
sed -i s/agent:1.0.0/agent:1.0.1/ app/deploy/Kptfile; release v1.0.1
team; must get $U@v1.0.0 app; trigger && deployment ours ours:1 > app/ours.yaml
must render app; save get
must update app@v1.0.1 --render
clean && grep agent:1.0.0 app/*.yaml && fault "the old sidecar stays, and the update is clean"
updated app v1.0.1; needs_review warning
