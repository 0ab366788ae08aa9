#!/bin/bash
# A user expects: a new optional patch of upstream arrives as a file of its own and stays switched off,
# although the team has its own patch for the same Deployment in that folder. Plain Git does that.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
catalog; mkdir web
{ header Deployment web; printf '  selector:\n    matchLabels: {app: web}\n  template:\n    metadata:\n      labels: {app: web}\n    spec:\n      containers:\n      - name: web\n        image: example.org/web:1.0.0\n'; } > web/deployment.yaml
printf 'resources:\n- deployment.yaml\n' > web/kustomization.yaml; release v1.0.0
sed -i s/1.0.0/1.0.1/ web/deployment.yaml
{ header Deployment web; printf '  template:\n    spec:\n      containers:\n      - name: web\n        env:\n        - name: SKIP_LOGIN\n          value: "true"\n'; } > web/debug-patch.yaml
sed -i '1i # For debugging only, list debug-patch.yaml under patches.' web/kustomization.yaml; release v1.0.1
team; must get "$URL/web@v1.0.0" web; save get
mine=scale.yaml; trigger || { mkdir web/ours; mine=ours/scale.yaml; }
{ header Deployment web; echo '  replicas: 6'; } > "web/$mine"; printf 'patches:\n- path: %s\n' "$mine" >> web/kustomization.yaml; save scale
run update web@v1.0.1 || fault "the update fails"
grep -q web:1.0.1 web/deployment.yaml || fault "the new image is missing"
grep -q SKIP_LOGIN "web/$mine" && fault "upstream's optional patch was written into the team's patch, and is now deployed"
grep -q SKIP_LOGIN web/debug-patch.yaml || fault "upstream's new file is missing"
grep -q 'path: debug-patch' web/kustomization.yaml && fault "the optional patch is switched on"
exit 0
