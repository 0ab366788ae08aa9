#!/bin/bash
# A user expects: a new resource in a rendered copy gets the step's namespace, or the update asks for a review.
# Here the step excludes one folder by `resourceFileRegexp` (kpt 1.0.1).
. "$(dirname "$0")/../prelude.sh" || exit 2
config() { map "$1" 'key: value' | sed 's/^data:/  namespace: example\n&/'; }
upstream; mkdir app/deploy/system
trigger && rule='resourceFileRegexp: system/.*' || rule='name: dns'
cat > app/deploy/Kptfile <<END
apiVersion: kpt.dev/v1
kind: Kptfile
metadata:
  name: app
  annotations:
    config.kubernetes.io/local-config: "true"
pipeline:
  mutators:
    - image: set-namespace:v0.4.1
      configMap:
        namespace: retail
      exclude:
        - $rule
END
config web > app/deploy/web.yaml; config dns > app/deploy/system/dns.yaml; release v1.0.0
config cart > app/deploy/cart.yaml; release v1.1.0
get v1.0.0
# The files as `kpt fn render` of 1.0.1 leaves them.
sed -i 's/^  namespace: example/  namespace: retail/' app/web.yaml
printf 'status:\n  conditions:\n    - type: Rendered\n      status: "True"\n      reason: RenderSuccess\n' >> app/Kptfile; save rendered
must update app@v1.1.0
updated app v1.1.0
has app/system/dns.yaml '^  namespace: example'
needs_review not-checked
