#!/bin/bash
# A user expects: a value that the team set beside `<<: *defaults` stays when upstream changes the default,
# and the other users of the defaults follow upstream.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
chart() { mkdir -p templates; printf 'apiVersion: v2\nname: shop\nversion: %s\n' $1 > Chart.yaml; }

upstream; cd app; mkdir shop; cd shop; chart 1.0.0
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: sizes\ndata:\n  api: n{{ .Values.api.replicas }}\n  worker: n{{ .Values.worker.replicas }}\n' > templates/sizes.yaml
printf 'defaults: &defaults\n  replicas: 1\nworker:\n  <<: *defaults\napi:\n  <<: *defaults\n' > values.yaml; release v1.0.0
chart 1.0.1; sed -i 's/replicas: 1/replicas: 2/' values.yaml; release v1.0.1
cd "$W"; team; must get "$U/app.git/shop@v1.0.0" shop; save get
echo '  replicas: 5' >> shop/values.yaml; save edit
run update shop@v1.0.1 || fault "the update fails"
helm template x shop > "$W/built" || fault "it does not render"
grep -q 'api: n5' "$W/built" || fault "the team's value is lost"
grep -q 'worker: n2' "$W/built" || fault "upstream's default is missing"
exit 0
